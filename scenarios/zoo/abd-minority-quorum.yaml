scenario: 1
name: zoo-abd-minority-quorum
shows: ABD treats two of five nodes as a quorum. A partitioned minority keeps serving clients and
  misses the majority's writes.
cluster: {protocol: abd, nodes: 5, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 4, rate: 60/s, arrival: poisson, keys: 4, mix: {read: 50%, write: 50%},
  timeout: 500ms}
run: {duration: 3s, heal: 2s}
faults:
  - {at: 500ms, partition: [[n1, n2, c1, c2], [n3, n4, n5, c3, c4]], for: 1s}
bugs: [abd.minority-quorum]
expect:
  - violation: {of: linearizability, within: 3}
  - violation: {of: quorum-responses, within: 3}
  - linearizable
  - live
plots: [latency]
