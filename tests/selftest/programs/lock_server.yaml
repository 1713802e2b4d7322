# lock_server.c without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: runs

server:
  command: ./lock_server serve {{flaw}}
  vars: {flaw: none}
  ports: {client: 7000}
  client: {type: program, command: ./lock_server client}
  workload: locks
  timeout: 200ms
  survives: {disk_errors: false}

cluster: {nodes: 1}
workload:
  clients: 4
  rate: 30/s
  arrival: poisson
  keys: 4
  mix: {acquire: 25%, renew: 35%, release: 15%, read: 25%}
run: {duration: 10s}
