# The leader's outgoing messages are lost while delayed replies still reach it. The clients can
# reach both leaders.
scenario: 1
name: zoo-33-lease-starts-at-reply
shows: A Raft leader starts its lease when a reply arrives. Replies are slow, so it still serves
  reads after another leader is elected.
cluster: {protocol: raft, nodes: 3, app: kv, options: {reads: lease, check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 30, rate: 100/s, arrival: poisson, keys: 10, mix: {get: 95%, put: 5%},
  timeout: 400ms}
run: {duration: 2s, heal: 1800ms}
faults:
  - {at: 500ms, delay: rest -> leader, by: 500ms, for: 1200ms}
  - {at: 1100ms, cut: leader -> rest, for: 700ms}
bugs: [raft.lease-starts-at-reply]
expect:
  - violation: {of: fresh-read, within: 10}
  - linearizable
  - live
