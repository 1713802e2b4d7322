# The response to the first write is lost. A second write evicts its record before the retry.
scenario: 1
name: zoo-epaxos-evicts-completions
shows: An EPaxos replica evicts a completion record, and does not remember that it did. It executes
  a retry of that request a second time.
cluster: {protocol: epaxos, nodes: 3, app: register, options: {completions: 1}}
network:
  default: {latency: 1ms}
workload:
  clients: 2
  patience: 200ms
  script:
    - {at: 100ms, client: c1, asks: n1, to: write k1}
    - {at: 150ms, client: c2, asks: n1, to: write k1}
run: {duration: 2s, heal: 1s}
faults:
  - {at: 101500us, cut: n1 -> c1, for: 30ms}
bugs: [epaxos.evicts-completions]
expect:
  - violation: {of: exactly-once, within: 1}
  - linearizable
  - live
plots: []
