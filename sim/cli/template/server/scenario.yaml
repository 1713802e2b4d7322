scenario: 1
name: my-server
shows: An unmodified HTTP server stays linearizable.
directory: .  # Paths start in the folder of this file.

# Replace this section to test your own server, as the manual page servers.md explains. Then run
# `make calibrate`, which measures the timeout and tests the fault model.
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
  survives: {needs_first_member: true}  # There is no progress without n1.
  cost: {boot: 100ms, idle: 1ms}

cluster: {nodes: 3}
workload: {clients: 3, rate: 10/s, arrival: poisson, random_server: true}

# Fuzzing samples the keys that this file omits, such as `faults` and `run.duration`.
run: {strict: true}
