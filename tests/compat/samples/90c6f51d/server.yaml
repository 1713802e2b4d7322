scenario: 1
name: my-server
shows: An unmodified HTTP server stays linearizable through power cuts and a partition.
directory: .  # Paths start in the folder of this file.

# Replace this section to test your own server. The manual page servers.md explains each key.
server:
  name: my-server
  command: /usr/bin/python3 {{cwd}}/server.py {{owner}} {{flags}}
  vars:
    owner: {n1: [], default: [--owner, "{{n1.node}}"]}
    flags: []
  ports: {client: 8000}
  ready: serving as
  client:
    type: http
    read: {method: GET, path: "/{{key}}"}
    write: {method: PUT, path: "/{{key}}", body: "{{value}}"}
  timeout: 1s
  survives: {needs_everyone_back: true}  # There is no progress without n1.
  cost: {boot: 100ms, idle: 1ms}

cluster: {nodes: 3}
workload: {clients: 3, rate: 10/s, arrival: poisson, random_server: true}
run: {duration: 8s}

# Unsynced writes can survive a power cut, so one is not enough.
faults:
  - {at: 1500ms, power_cut: all, for: 200ms}
  - {at: 3s, power_cut: all, for: 500ms}
  - {at: 4500ms, power_cut: all, for: 200ms}
  - {at: 5s, isolate: n3, clients: stay, for: 2s}
