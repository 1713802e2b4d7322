scenario: 1
name: epaxos-retries
shows: EPaxos with retried writes, under random faults. In some seeds, a replica keeps too few
  results for the load.
cluster: {protocol: epaxos, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 2%, duplicate: 0.5%, reorder: 1%}
disk: {sync: exponential(mean=1ms), crash: reorder}
workload: {clients: 10, rate: 100/s, arrival: poisson, keys: 8, timeout: 1s, random_server: true}
run: {duration: 5s, heal: 4s, seeds: 1..10, waive: [limit-reached]}
draw:
  cluster.options: [{snapshot: 20}, {completions: 1}]
nemesis:
  - {every: exponential(mean=600ms), between: 500ms..4s, for: "uniform(100ms, 1500ms)"}
expect: [safe, linearizable, live]
plots: [latency, availability]
