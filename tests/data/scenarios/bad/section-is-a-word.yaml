# expect: 5:6: run: found one value; accepted: a mapping with the keys duration, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: 10s
