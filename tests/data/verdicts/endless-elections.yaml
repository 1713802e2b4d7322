# The latency exceeds Zab's timeouts, so the counter keeps its requests for a log without a leader.
scenario: 1
name: endless-elections
cluster:
  - {group: log, protocol: zab, nodes: 2, app: none, options: {staggered: false}}
  - {group: top, protocol: counter, app: register, "on": log}
network:
  links: [{from: n1, to: n2, latency: "uniform(700ms, 1500ms)"}]
workload: {clients: 1, patience: 0s, timeout: 1s, keys: 5, read_after_write: 0%,
  mix: {read: 33.34%, write: 33.33%, cas: 33.33%}, shared_routing: false}
run: {duration: 3s, safety_only: true, strict: true, warmup: 0s}
