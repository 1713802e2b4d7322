# replica.c without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: replica

server:
  name: replica
  command: ./replica {{id}} {{bug}} {{peers}}
  vars: {bug: none, peers: {each: "{{address}}"}}
  ports: {client: 8080}
  client:
    type: http
    read: {path: "/{{key}}"}
    write: {path: "/{{key}}", body: "{{value}}"}
  timeout: 100ms
  survives: {rot: true}

cluster: {nodes: 3}
workload: {keys: 20}
run: {duration: 2s}
