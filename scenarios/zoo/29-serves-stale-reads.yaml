# Clients c1 and c2 read from the partitioned leader, while c3 and c4 write through the new one.
scenario: 1
name: zoo-29-serves-stale-reads
shows: A deposed Raft leader serves stale reads from its local state. It does not know that a new
  leader has committed later writes.
cluster: {protocol: raft, nodes: 3, app: register, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 4, rate: 60/s, arrival: poisson, keys: 10, mix: {read: 70%, write: 30%},
  timeout: 150ms}
run: {duration: 4s, heal: 3s}
faults:
  - {at: 1s, partition: [[leader, c1, c2], [rest, c3, c4]], for: 1500ms}
bugs: [raft.serves-stale-reads]
expect:
  - violation: {of: linearizability, within: 3}
  - linearizable
  - live
plots: [leaders]
