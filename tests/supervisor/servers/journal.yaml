# journal.c without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: journal

server:
  name: journal
  command: ./journal {{bug}}
  vars: {bug: []}
  ports: {client: 8080}
  client:
    type: http
    read: {path: "/{{key}}"}
    write: {path: "/{{key}}", body: "{{value}}"}

cluster: {nodes: 1}
