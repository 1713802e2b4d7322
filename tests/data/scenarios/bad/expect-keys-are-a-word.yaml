# expect: 7:15: recovers: found one value; accepted: a mapping with the keys within, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
expect:
  - recovers: 2s
