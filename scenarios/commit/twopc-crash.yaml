scenario: 1
name: twopc-crash
shows: One of two coordinators crashes and blocks two-phase commit. Its in-doubt participants hold
  their locks until it restarts five seconds later. Compare in_doubt_longest in runs.csv with
  threepc-crash.
cluster: {protocol: twopc, nodes: 5, servers: 2, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: exponential(mean=1ms)}
workload: {clients: 16, rate: 200/s, arrival: poisson, keys: 60, parts: 3,
  mix: {get: 20%, put: 80%}, timeout: 1s}
run: {duration: 10s, warmup: 500ms, heal: 8s, seeds: 1..20, waive: [limit-reached]}
faults:
  - {at: 3s, crash: n5}
expect: [safe, linearizable, live]
plots: [transactions, latency, availability]
