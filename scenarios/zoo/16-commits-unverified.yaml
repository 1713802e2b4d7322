# The partitioned leader appends entries from two clients, while the majority commits other entries
# at those indexes. The first message that it receives afterwards is often an empty heartbeat. That
# heartbeat matches the common prefix and carries a much higher commit index.
scenario: 1
name: zoo-16-commits-unverified
shows: A Raft follower commits entries that it has not matched with the leader. A deposed leader
  takes the commit index from a heartbeat and applies its own stale entries.
cluster: {protocol: raft, nodes: 3, app: register, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 2, mix: {read: 50%, write: 50%},
  timeout: 1s}
run: {duration: 5s, heal: 4s}
faults:
  - {at: 1s, partition: [[leader, c1, c2], [rest, c3, c4]], for: 1s}
bugs: [raft.commits-unverified]
expect:
  - violation: {of: state-machine-safety, within: 8}
  - linearizable
  - live
plots: [leaders]
