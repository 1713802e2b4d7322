scenario: 1
name: zab-chaos
shows: ZAB under random faults from its fault model. The cluster size and the options vary by seed.
cluster: {protocol: zab, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 0.5%, duplicate: 0.5%, reorder: 1%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)", drift: 200ppm}
workload: {clients: 10, rate: 100/s, arrival: poisson, keys: 8, timeout: 1s}
run: {duration: 8s, warmup: 500ms, heal: 7s, heal_mode: random, seeds: 1..10, fit: none}
draw:
  cluster.nodes: [1, 2, 3, 3, 4, 5, 5, 7]
  cluster.options: [{}, {sync: true}, {snapshot: 20, committed_log: 5, snapshot_chunk: 64},
    {sync: true, snapshot: 50, batch: 2, sessions: 8}]
nemesis:
  - {every: exponential(mean=600ms), between: 500ms..7s, for: "uniform(100ms, 1500ms)"}
expect: [safe, consistent, live]
plots: [latency, availability, leaders]
