scenario: 1
name: threepc-crash
shows: A coordinator crash does not block three-phase commit. One of two coordinators crashes
  permanently. Its in-doubt participants elect a new coordinator within half a second. Compare
  in_doubt_longest in runs.csv with twopc-crash.
cluster: {protocol: threepc, nodes: 5, servers: 2, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: exponential(mean=1ms)}
workload: {clients: 16, rate: 200/s, arrival: poisson, keys: 60, parts: 3,
  mix: {get: 20%, put: 80%}, timeout: 1s}
# Final reads and probes need the crashed node.
run: {duration: 10s, warmup: 500ms, heal: 8s, seeds: 1..20, waive: [data-unread, never-probed]}
faults:
  - {at: 3s, crash: n5}
expect:
  - safe
  - linearizable
  - live
  - baseline
plots: [transactions, latency, availability]
