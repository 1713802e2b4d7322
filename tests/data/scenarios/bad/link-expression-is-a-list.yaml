# expect: 7:19: these nodes may mean one link or all their links; accepted: ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, cut: [n1, n2]}
