# expect: 6:18: rate: a closed-loop workload has no rate; remove either rate or arrival
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
workload: {rate: 200/s, arrival: closed}
