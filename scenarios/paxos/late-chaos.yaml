scenario: 1
name: multipaxos-late-chaos
shows: Multi-Paxos with very late messages and frequent leader faults. Some messages arrive after
  their leader has been replaced, 10% are duplicated, and a second nemesis targets the leader. Stale
  messages must have no effect.
cluster: {protocol: multipaxos, nodes: 7, app: kv, options: {snapshot: 0}}
network:
  default: {latency: "lognormal(p50=5ms, p99=200ms)", loss: 1%, duplicate: 10%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)"}
workload: {clients: 10, rate: 150/s, arrival: poisson, keys: 8,
  mix: {get: 40%, put: 40%, cas: 20%}, timeout: 1s}
run: {duration: 12s, warmup: 500ms, heal: 11s, seeds: 1..20, fit: none}
draw:
  cluster.nodes: [3, 4, 5, 5, 6, 7]
  cluster.voters: [3, 3, 4, 5, 7]
  cluster.options: [{window: 1}, {window: 4, snapshot: 3}, {snapshot: 1}, {snapshot: 0, window: 16},
    {lease: 300ms, window: 8, snapshot: 10}, {thrifty: true, window: 8, lease: 150ms}]
  workload.voters_change: [0s, exponential(mean=1s), exponential(mean=100ms)]
nemesis:
  - {every: exponential(mean=300ms), between: 500ms..11s, for: "uniform(100ms, 900ms)"}
  - {every: exponential(mean=800ms), between: 500ms..11s, for: "uniform(100ms, 900ms)",
    choose: {cut: 3, isolate: 3, pause: 2, clock_drift: 2}, target: leader}
expect: [safe, linearizable, live]
plots: [latency, availability, leaders]
