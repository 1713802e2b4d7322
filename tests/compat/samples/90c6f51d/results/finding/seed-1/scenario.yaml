scenario: 1
name: raft-register-1-1
cluster:
  protocol: raft
  nodes: 3
  app: register
network:
  default:
    latency: 2ms
workload:
  clients: 0
run:
  duration: 500ms
faults:
  - {at: 0s, isolate: n2, clients: stay}
bugs: [raft.ignores-log]
expect:
  - violation: {of: leader-completeness, within: 1}
plots: [messages]
