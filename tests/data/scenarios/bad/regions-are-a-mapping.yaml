# expect: 7:12: regions: found ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network:
  regions: east
