scenario: 1
name: primarybackup-chaos
shows: Primary-backup replication under random faults from its fault model. The cluster size and the
  replication mode vary by seed.
cluster:
  - {group: views, protocol: raft, nodes: 3, app: views}
  - {group: store, protocol: primarybackup, nodes: 3, asks: [views], app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 0.5%, duplicate: 0.5%, reorder: 1%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)", drift: 200ppm}
workload: {clients: 6, rate: 100/s, arrival: poisson, keys: 8, timeout: 1s}
run: {duration: 8s, warmup: 500ms, heal: 7s, heal_mode: random, seeds: 1..10, fit: none}
draw:
  cluster.store.nodes: [2, 3, 3, 4, 5]
  cluster.store.options: [{}, {snapshot: 20, snapshot_chunk: 64}, {replication: semi-sync},
    {replication: async}, {replication: async, snapshot: 20}]
nemesis:
  - {every: exponential(mean=600ms), between: 500ms..7s, for: "uniform(100ms, 1500ms)"}
expect: [safe, consistent, live]
plots: [latency, availability, leaders]
