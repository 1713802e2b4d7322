scenario: 1
name: raft-read-backlog
cluster: {protocol: raft, nodes: 3, app: register,
  options: {reads: read-index, election_timeout: 1s..2s}}
workload: {clients: 8, arrival: poisson, rate: 60000/s, keys: 10000, mix: {read: 100%},
  timeout: 10s, patience: 0s, starts: 3s, operations: 36000, read_after_write: 0%,
  shared_routing: false, shuffle: false}
run: {duration: 5s, warmup: 0s}
faults:
  - {at: 3010ms, cut: leader -> rest, for: 700ms}
