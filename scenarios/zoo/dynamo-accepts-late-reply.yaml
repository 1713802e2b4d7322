scenario: 1
name: zoo-dynamo-accepts-late-reply
shows: A Dynamo coordinator matches responses by slot and ignores their operation ID. A late response
  to an earlier read gives a later read the value of another key.
cluster: {protocol: dynamo, nodes: 3, app: kv, options: {r: 1, read_repair: false}}
network:
  default: {latency: "exponential(mean=5ms)"}
workload: {clients: 16, think: 0s, keys: 4, mix: {get: 70%, put: 30%}}
run: {duration: 2s, heal: 1s}
bugs: [dynamo.accepts-late-reply]
expect:
  - violation: {of: written-values, within: 3}
plots: []
