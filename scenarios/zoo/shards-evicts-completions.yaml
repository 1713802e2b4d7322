# The response to the first write is lost. A second write evicts its record before the retry.
scenario: 1
name: zoo-shards-evicts-completions
shows: A shard evicts a completion record, and does not remember that it did. A retry of that
  request commits a second time.
cluster:
  - {group: log, protocol: single, nodes: 1, app: none}
  - {group: a, protocol: shards, on: log, app: register, options: {completions: 1}}
network:
  default: {latency: 1ms}
workload:
  clients: 2
  parts: 1
  patience: 200ms
  script:
    - {at: 500ms, client: c1, asks: n2, to: write k1}
    - {at: 550ms, client: c2, asks: n2, to: write k1}
run: {duration: 2s, heal: 1s}
faults:
  - {at: 501500us, cut: n2 -> c1, for: 30ms}
bugs: [shards.evicts-completions]
expect:
  - violation: {of: exactly-once, within: 1}
  - linearizable
  - live
plots: []
