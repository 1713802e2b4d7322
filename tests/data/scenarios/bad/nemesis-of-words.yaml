# expect: 6:11: nemesis: found one value; accepted: a mapping with the keys every, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
nemesis: [chaos]
