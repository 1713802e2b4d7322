scenario: 1
name: multipaxos-majority-partition
shows: A partition leaves the Multi-Paxos leader in the minority. The majority elects a new leader,
  which first re-proposes the values that may be chosen. The faults and workload match
  raft/majority-partition, so the two can be compared seed by seed with one `check_quorum_period`.
cluster: {protocol: multipaxos, nodes: 5, app: kv}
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
