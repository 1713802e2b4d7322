scenario: 1
name: twopc-chaos
shows: Two-phase commit under random faults from its fault model. Cluster size, presumption,
  deadlock policy and fsync latency vary by seed.
cluster: {protocol: twopc, nodes: 4, app: bank}
network:
  default: {latency: "lognormal(p50=2ms, p99=20ms)", loss: 1%, duplicate: 1%, reorder: 2%}
disk: {sync: exponential(mean=1ms)}
workload:
  {clients: 8, keys: 16, think: exponential(mean=20ms), timeout: 2s, mix: {transfer: 90%, read: 10%}}
run: {duration: 30s, heal: 25s, seeds: 1..30, fit: none}
nemesis:
  - {every: exponential(mean=1500ms)}
draw:
  cluster.nodes: [2, 3, 4, 7]
  cluster.options: [{}, {presumes: commit}, {presumes: nothing}, {deadlocks: wound-wait},
    {presumes: commit, deadlocks: wound-wait}, {termination: coordinator}]
  disk.sync: [0s, exponential(mean=1ms), exponential(mean=10ms)]
expect: [safe, linearizable, live]
plots: [transactions, latency, availability]
