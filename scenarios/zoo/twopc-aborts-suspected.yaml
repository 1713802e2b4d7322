# The coordinator is cut off after both votes have arrived, and commits.
scenario: 1
name: zoo-twopc-aborts-suspected
shows: An in-doubt 2PC participant aborts because it suspects the coordinator, which has committed.
cluster: {protocol: twopc, nodes: 3, app: register}
network:
  default: {latency: 1ms}
disk: {sync: 1ms}
workload:
  clients: 1
  parts: 2
  script:
    - {at: 100ms, client: c1, asks: n1, to: write k1 + write k2}
run: {duration: 3s}
faults:
  - {at: 106500us, cut: n1 -> n2 + n3, for: 2s}
bugs: [twopc.aborts-suspected]
expect:
  - violation: {of: one-decision, within: 1}
  - linearizable
  - live
plots: []
