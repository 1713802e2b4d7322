scenario: 1
name: zoo-multipaxos-forgets-learned
shows: A delayed Multi-Paxos proposal overwrites a chosen value. Node n5 learns the new leader's
  values and then receives the old leader's proposals for the same slots. A node that lost its disk
  later fetches the wrong values from n5.
cluster: {protocol: multipaxos, nodes: 5, app: kv,
  options: {snapshot: 0, election_timeout: 600ms..1200ms}}
network:
  default: {latency: "uniform(1ms, 3ms)"}
workload: {clients: 10, rate: 30/s, arrival: poisson, keys: 8,
  mix: {get: 20%, put: 60%, cas: 20%}, timeout: 1s}
run: {duration: 24s, warmup: 500ms, heal: 22s}
faults:
  - {at: 0s, crash: [n2, n3, n4, n5], for: 1100ms}
  - {at: 1500ms, delay: n1 -> n5, by: 500ms, for: 1770ms}
  - {at: 1500ms, drop: n1 -> n5, type: Accept, for: 450ms}
  - {at: 1500ms, drop: n5 -> n1, type: CatchUp, for: 1280ms}
  - {at: 1850ms, delay: n5 -> n1, by: 480ms, for: 2s}
  - {at: 2s, partition: [[n1], [n2, n3, n4]], for: 1200ms}
  - {at: 2s, partition: [[n5], [n2, n3, n4]], for: 1900ms}
  - {at: 6s, isolate: leader, for: 2s}
  - {at: 8500ms, wipe: n4, for: 50ms}
  - {at: 9500ms, isolate: leader, for: 2s}
  - {at: 12s, wipe: n4, for: 50ms}
  - {at: 13s, isolate: leader, for: 2s}
  - {at: 15500ms, wipe: n4, for: 50ms}
  - {at: 16500ms, isolate: leader, for: 2s}
  - {at: 19s, wipe: n4, for: 50ms}
bugs: [multipaxos.forgets-learned]
expect:
  - violation: {of: state-machine-safety, within: 20}
  - violation: {of: ballots-ordered, within: 20}
  - linearizable
  - live
plots: []
