# expect: 5:5: run: the value is missing; accepted: a mapping with the keys duration, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run:
