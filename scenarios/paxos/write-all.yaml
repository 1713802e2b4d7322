scenario: 1
name: multipaxos-write-all
shows: Multi-Paxos with a phase 1 quorum of one node. Phase 2 needs all three acceptors, so a node
  can lead on its own promise, but only after that promise is durable. Disks are slow and nodes
  crash often.
cluster: {protocol: multipaxos, nodes: 3, app: kv, quorums: "sizes(1, 3)"}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=60ms), crash: reorder}
workload: {clients: 6, rate: 100/s, arrival: poisson, keys: 8,
  mix: {get: 40%, put: 40%, cas: 20%}, timeout: 1s}
run: {duration: 10s, warmup: 500ms, heal: 8s, seeds: 1..20, fit: none}
nemesis:
  - {every: 300ms, between: 500ms..7s, for: "uniform(10ms, 200ms)", choose: {crash: 1}}
expect:
  - safe
  - linearizable
  - live
plots: [latency, availability, leaders]
