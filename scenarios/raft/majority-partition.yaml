scenario: 1
name: raft-majority-partition
shows: A partition leaves the Raft leader in the minority. It keeps one follower and two clients.
  The majority elects a new leader, and the old leader's uncommitted entries are discarded.
cluster: {protocol: raft, nodes: 5, app: kv, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 10,
  mix: {get: 50%, put: 40%, cas: 10%}, timeout: 1s}
run: {duration: 30s, warmup: 2s, heal: 25s, seeds: 1..20}
faults:
  - {at: 8s, partition: [[leader, follower, c1, c2], [rest, c3, c4, c5, c6, c7, c8]], for: 8s}
expect:
  - safe
  - linearizable
  - live
  - baseline
  - recovers: {within: 3s, after: fault}
plots: [latency, availability, leaders]
