# workload_server.c without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: runs

server:
  command: ./workload_server serve {{node}} {{flaw}}
  vars: {flaw: none}
  ports: {client: 7000}
  client: {type: program, command: "./workload_server client {{flaw}}"}
  workload: g-set
  timeout: 200ms
  survives: {disk_errors: false, needs_everyone_back: true}

cluster: {nodes: 3}
run: {duration: 800ms}
plots: [cdf, latency, availability]
