scenario: 1
name: zoo-multipaxos-forgets-learned
shows: A delayed Multi-Paxos proposal overwrites a chosen value. Node n5 learns the new leader's
  values and then receives the old leader's proposals for the same slots. An assertion fails,
  before a lagging node can fetch the wrong values from n5.
cluster: {protocol: multipaxos, nodes: 5, app: kv,
  options: {snapshot: 0, election_timeout: 600ms..1200ms}}
network:
  default: {latency: "uniform(1ms, 3ms)"}
workload: {clients: 10, rate: 30/s, arrival: poisson, keys: 8,
  mix: {get: 20%, put: 60%, cas: 20%}, timeout: 1s}
run: {duration: 7s, warmup: 500ms, heal: 6s}
faults:
  - {at: 0s, crash: [n2, n3, n4, n5], for: 1100ms}
  - {at: 1500ms, delay: n1 -> n5, by: 500ms, for: 1770ms}
  - {at: 1500ms, drop: n1 -> n5, type: Accept, for: 450ms}
  - {at: 1500ms, drop: n5 -> n1, type: CatchUp, for: 1280ms}
  - {at: 1850ms, delay: n5 -> n1, by: 480ms, for: 2s}
  - {at: 2s, partition: [[n1], [n2, n3, n4]], for: 1200ms}
  - {at: 2s, partition: [[n5], [n2, n3, n4]], for: 1900ms}
bugs: [multipaxos.forgets-learned]
expect:
  - violation: {of: protocol-crashed, within: 20}
  - linearizable
  - live
plots: []
