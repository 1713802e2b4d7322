scenario: 1
name: small-1
cluster:
  protocol: raft
  nodes: 3
  app: register
workload:
  clients: 2
  rate: 10/s
  arrival: poisson
  keys: 1
  timeout: 500ms
run:
  duration: 2s
  heal: 1500ms
faults:
  - {at: 800ms, crash: leader, for: 300ms}
plots: []
