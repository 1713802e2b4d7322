scenario: 1
name: multipaxos-pieces
shows: Multi-Paxos nodes crash during snapshot transfers. Snapshots have many chunks, and two nodes
  may serialize the same state in different orders. The receiver therefore restarts the transfer if
  the sender changes.
cluster: {protocol: multipaxos, nodes: 3, app: kv, options: {snapshot: 60}}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 2%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=15ms), crash: reorder}
workload: {clients: 10, rate: 400/s, arrival: poisson, keys: 300,
  mix: {put: 70%, append: 20%, delete: 10%}, timeout: 300ms}
run: {duration: 10s, warmup: 500ms, heal: 8s, seeds: 1..20, fit: none}
nemesis:
  - {every: 300ms, between: 500ms..8s, for: "uniform(10ms, 500ms)", choose: {crash: 2, isolate: 1}}
expect:
  - safe
  - linearizable
  - live
plots: [latency, availability, leaders]
