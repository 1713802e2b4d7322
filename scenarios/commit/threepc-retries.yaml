scenario: 1
name: threepc-retries
shows: Three-phase commit with retried writes and a failure detector, under random faults.
  In some seeds, its tables are too small for the load.
cluster: {protocol: threepc, nodes: 4, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)", duplicate: 1%}
disk: {sync: exponential(mean=1ms), crash: reorder}
workload: {clients: 8, rate: 60/s, arrival: poisson, keys: 100, parts: 3, timeout: 2s,
  patience: "uniform(15ms, 60ms)"}
run: {duration: 8s, heal: 7s, seeds: 1..10, waive: [limit-reached]}
draw:
  cluster.options: [{}, {completions: 2, capacity: 3}]
nemesis: [{every: exponential(mean=1s), between: 500ms..7s}]
expect: [safe, linearizable, live]
plots: [transactions, latency, availability]
