# expect: 7:25: the fault has 0 parts; accepted: 2 to 8, such as n1+n2 | rest
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, partition: []}
