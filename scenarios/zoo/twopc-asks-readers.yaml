# n1 coordinates, n2 reads and n3 writes. The coordinator requests n2's vote again after n2
# restarts.
scenario: 1
name: zoo-twopc-asks-readers
shows: An in-doubt 2PC participant queries a read-only participant. The reader has forgotten its
  vote in a crash and reports an abort. Then its delayed vote arrives, and the coordinator commits.
cluster: {protocol: twopc, nodes: 3, app: register, options: {timeout: 100ms..100ms}}
network:
  default: {latency: 1ms}
workload:
  clients: 1
  parts: 2
  script:
    - {at: 100ms, client: c1, asks: n1, to: read k1 + write k2}
run: {duration: 2s, heal: 1s}
faults:
  - {at: 102500us, delay: n2 -> n1, by: 350ms, for: 800ms}
  - {at: 150ms, crash: n2, for: 10ms}
bugs: [twopc.asks-readers]
expect:
  - violation: {of: one-decision, within: 1}
  - violation: {of: transaction-guards, within: 1}
  - linearizable
  - live
plots: []
