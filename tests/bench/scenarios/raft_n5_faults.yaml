scenario: 1
name: raft_n5_faults
shows: The cost of an event of five Raft nodes, with random faults, lossy links and drifting clocks.
cluster: {protocol: raft, nodes: 5, app: kv}
network:
  default: {latency: "lognormal(p50=2ms, p99=10ms)", loss: 0.5%, duplicate: 0.5%, reorder: 1%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)", drift: 200ppm}
workload: {clients: 6, rate: 100/s, arrival: poisson, keys: 8, timeout: 1s,
  mix: {get: 50%, put: 30%, cas: 20%}}
nemesis:
  - {every: exponential(mean=2s), for: "uniform(100ms, 1500ms)"}
run: {duration: 100s}
