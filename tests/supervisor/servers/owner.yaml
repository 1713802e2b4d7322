# owner.c without faults. The tests let the fuzzer add them.
scenario: 1
name: owner

server:
  name: owner
  command: ./owner serve {{bug}}
  first_boot: "{{first}}"
  vars:
    bug: none
    first: {n1: first, default: ""}
    addresses: {members: "{{address}}"}
  commands:
    compact: ./owner compact
    add: {command: /bin/true, performs: admit}
    remove: {command: "./owner leave {{address}} {{addresses}}", performs: dismiss, target: member}
  ports: {client: 8080}
  client:
    type: http
    read: {path: "/{{key}}"}
    write: {path: "/{{key}}/{{value}}", refused: "^503"}
  timeout: 100ms
  survives: {disk_errors: false, needs_everyone_back: true}

cluster: {nodes: 4, voters: 3}
workload: {rate: 20/s, arrival: poisson}
run: {duration: 4s, waive: [not-served]}
