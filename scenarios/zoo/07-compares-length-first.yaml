# The leader is partitioned with five of six clients, so its log grows with uncommitted entries. The
# other two nodes commit a few entries in a later term. Their leader crashes as the partition ends.
# Of the remaining nodes, the old leader has the longer log, but only the other one has all
# committed entries.
scenario: 1
name: zoo-07-compares-length-first
shows: Raft nodes compare logs by length instead of last term. A deposed leader with a long, stale
  log is elected again.
cluster: {protocol: raft, nodes: 3, app: register, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 6, rate: 60/s, arrival: poisson, keys: 2, mix: {read: 50%, write: 50%},
  timeout: 1s}
run: {duration: 6s, heal: 5s}
faults:
  - {at: 1s, partition: [[leader, c1, c2, c3, c4, c5], [rest, c6]], for: 2s}
  - {at: 2990ms, crash: leader, for: 1s}
bugs: [raft.compares-length-first]
expect:
  - violation: {of: leader-completeness, within: 3}
  - linearizable
  - live
plots: [leaders]
