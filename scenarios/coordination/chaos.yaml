scenario: 1
name: coordination-chaos
shows: Lease and queue locks under random faults, on Raft, Multi-Paxos or ZAB. Fencing tokens keep
  the resource linearizable.
cluster:
  - {group: log, protocol: raft, nodes: 3, app: none}
  - {group: service, protocol: coordination, "on": log, app: coordination}
  - {group: storage, protocol: resource, nodes: 1, app: none}
  - {group: holders, protocol: lock, nodes: 3, asks: [service, storage], app: coordination}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 0.5%, duplicate: 0.5%, reorder: 1%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)", drift: 5000ppm}
workload: {clients: 6, rate: 40/s, arrival: poisson, keys: 2, timeout: 1s}
run: {duration: 30s, heal: 29500ms, heal_mode: random, seeds: 1..10}
draw:
  cluster.log.protocol: [raft, multipaxos, zab]
  cluster.holders.options.kind: [lease, queue]
nemesis:
  - {every: exponential(mean=400ms), between: 300ms..29500ms, for: "uniform(100ms, 1500ms)"}
expect: [safe, consistent, live]
plots: [latency, availability]
