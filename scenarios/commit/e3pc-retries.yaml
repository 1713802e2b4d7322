scenario: 1
name: e3pc-retries
shows: E3PC with retried writes and a failure detector, under random faults.
  In some seeds, its tables are too small for the load.
cluster: {protocol: e3pc, nodes: 4, app: kv}
network:
  default: {latency: "lognormal(p50=2ms, p99=20ms)", loss: 1%, duplicate: 1%, reorder: 2%}
disk: {sync: exponential(mean=1ms), crash: reorder}
workload: {clients: 8, rate: 60/s, arrival: poisson, keys: 100, parts: 3, timeout: 2s,
  patience: "uniform(15ms, 60ms)"}
run: {duration: 8s, heal: 7s, seeds: 1..10, waive: [limit-reached]}
draw:
  cluster.options: [{}, {completions: 2, capacity: 3}]
nemesis: [{every: exponential(mean=1s), between: 500ms..7s}]
expect: [safe, linearizable, live]
plots: [transactions, latency, availability]
