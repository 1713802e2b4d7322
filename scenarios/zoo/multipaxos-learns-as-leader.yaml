scenario: 1
name: zoo-multipaxos-learns-as-leader
shows: A stale Multi-Paxos leader executes values chosen by a later leader. They arrive in a delayed
  catch-up response. Its followers then treat its own proposals for those slots as chosen.
cluster: {protocol: multipaxos, nodes: 5, app: kv, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 3ms)"}
workload: {clients: 10, rate: 25/s, arrival: poisson, keys: 8,
  mix: {get: 20%, put: 60%, cas: 20%}, timeout: 1s}
run: {duration: 8s, warmup: 500ms, heal: 6s}
faults:
  - {at: 0s, crash: [n2, n3, n4, n5], for: 200ms}
  - {at: 1500ms, crash: n2, for: 400ms}
  - {at: 1800ms, delay: n2 -> n1, by: 1600ms, for: 3s}
  - {at: 2400ms, partition: [[n1], [n2, n3, n4, n5]], for: 600ms}
  - {at: 2400ms, drop: n3 + n4 + n5 -> all, type: Prepare, for: 600ms}  # n2 wins
  - {at: 3s, partition: [[n2], [n3, n4]], for: 2s}
  - {at: 3s, partition: [[n5], [n1, n3, n4]], for: 2s}
bugs: [multipaxos.learns-as-leader]
expect:
  - violation: {of: agreement, within: 20}
  - violation: {of: ballots-ordered, within: 20}
  - linearizable
  - live
plots: []
