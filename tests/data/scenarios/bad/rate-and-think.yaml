# expect: 6:18: rate: an open-loop workload has a rate, and a closed-loop one has a think time; remove either rate or think
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
workload: {rate: 200/s, think: 5ms}
