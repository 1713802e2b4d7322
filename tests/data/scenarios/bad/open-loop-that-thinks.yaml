# expect: 6:37: think: an open-loop workload has no think time; remove it, or set arrival: closed
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
workload: {arrival: poisson, think: 1ms}
