scenario: 1
name: coordination-registry-chaos
shows: The service registry under random faults, on Raft, Multi-Paxos or ZAB. No lookup returns a
  key of an ended lease.
cluster:
  - {group: log, protocol: raft, nodes: 3, app: none}
  - {group: service, protocol: coordination, "on": log, app: coordination}
  - {group: instances, protocol: registry, nodes: 3, asks: service, app: registry}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 0.5%, duplicate: 0.5%, reorder: 1%}
disk: {write: "uniform(10us, 100us)", sync: exponential(mean=1ms), crash: reorder}
clocks: {offset: "uniform(0s, 1s)", drift: 5000ppm}
workload: {clients: 6, rate: 40/s, arrival: poisson, keys: 2, timeout: 1s}
run: {duration: 20s, heal: 19500ms, heal_mode: random, seeds: 1..10}
draw:
  cluster.log.protocol: [raft, multipaxos, zab]
  cluster.instances.options.reads: [consistent, stale]
nemesis:
  - {every: exponential(mean=400ms), between: 300ms..19500ms, for: "uniform(100ms, 1500ms)"}
expect: [safe, consistent, live]
plots: [latency, availability]
