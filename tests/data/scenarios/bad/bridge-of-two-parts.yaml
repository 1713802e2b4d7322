# expect: 7:27: the fault has 2 parts; accepted: 3 to 8, such as n1+n2 | n3 | rest
# expect: 8:18: the fault has 1 part; accepted: 4 to 8, such as n1+n2 | n3 | n4 | rest
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults: [{at: 1s, bridge: [n1, rest]},
  {at: 1s, ring: [all]}]
