# expect: 7:3: jitter: this key has no effect without network.regions; add regions or use network.default.latency: "uniform(3ms, 7ms)"
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network:
  jitter: 1ms
