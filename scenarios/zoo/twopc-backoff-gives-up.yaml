# The coordinator crashes before its decision, so only an inquiry can end the doubt. The failure
# detector is off, because it would resume the inquiries.
scenario: 1
name: zoo-twopc-backoff-gives-up
shows: An in-doubt 2PC participant stops its inquiries after its longest wait. It keeps its locks
  forever, although the coordinator has restarted.
cluster: {protocol: twopc, nodes: 3, app: register,
  options: {timeout: 100ms..100ms, detector: false}}
network:
  default: {latency: 1ms}
workload:
  clients: 1
  parts: 2
  script:
    - {at: 100ms, client: c1, asks: n1, to: write k1 + write k2}
run: {duration: 4s}
faults:
  - {at: 104500us, crash: n1, for: 3s}
bugs: [twopc.backoff-gives-up]
expect:
  - violation: {of: liveness, within: 1}
  - linearizable
plots: []
