scenario: 1
name: sequenced
shows: Three replicas execute without indexes. The second one restarts, and replays all writes.
cluster: {protocol: sequenced, nodes: 3, app: kv}
network: {default: {latency: "uniform(1ms, 10ms)"}}
workload: {clients: 24, think: 0s, keys: 3, timeout: 200ms, random_server: true,
  mix: {get: 30%, append: 40%, cas: 30%}, read_after_write: 0%}
run: {duration: 1s, warmup: 0s, seeds: 1}
faults:
  - {at: 500ms, crash: n2, for: 100ms}
