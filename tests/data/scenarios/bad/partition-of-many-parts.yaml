# expect: 7:25: the fault has 9 parts; accepted: 2 to 8, such as n1+n2 | rest
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, partition: [n1, n2, n3, n4, n5, c1, c2, c3, c4]}
