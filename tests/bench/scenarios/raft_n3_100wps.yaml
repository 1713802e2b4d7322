scenario: 1
name: raft_n3_100wps
shows: The cost of an event of three Raft nodes, without faults.
cluster: {protocol: raft, nodes: 3, app: register,
  options: {election_timeout: 1s..2s, heartbeat: 100ms}}
network: {default: {latency: "uniform(1ms, 5ms)"}}
disk: {sync: 1ms}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 10, mix: {write: 100%}}
run: {duration: 300s}
