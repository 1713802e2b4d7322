# The leader's outgoing messages are lost while delayed replies still reach it. The clients can
# reach both leaders.
scenario: 1
name: zoo-31-counts-old-confirmations
shows: A Raft leader lets a delayed reply confirm a read that arrived later. It serves the read
  after another leader is elected.
cluster: {protocol: raft, nodes: 3, app: kv, options: {reads: read-index, check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 30, rate: 100/s, arrival: poisson, keys: 10, mix: {get: 90%, put: 10%},
  timeout: 400ms}
run: {duration: 2s, heal: 1800ms}
faults:
  - {at: 500ms, delay: rest -> leader, by: 500ms, for: 1200ms}
  - {at: 1100ms, cut: leader -> rest, for: 700ms}
bugs: [raft.counts-old-confirmations]
expect:
  - violation: {of: fresh-read, within: 10}
  - violation: {of: read-confirmation, within: 10}
  - linearizable
  - live
