scenario: 1
name: multipaxos_n3_connections
shows: The cost of an event of three Multi-Paxos nodes, with connections instead of datagrams.
cluster: {protocol: multipaxos, nodes: 3, app: register,
  options: {election_timeout: 1s..2s, heartbeat: 100ms}}
network: {mode: connections, default: {latency: "uniform(1ms, 5ms)"}}
disk: {sync: 1ms}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 10, mix: {write: 50%, read: 50%}}
run: {duration: 150s}
