scenario: 1
name: multipaxos-isolated-leader
shows: The Multi-Paxos leader is briefly isolated five times. Each time, another node takes over
  before the old leader notices. The old leader is rejected when it returns and steps down without
  starting an election.
cluster: {protocol: multipaxos, nodes: 5, app: kv, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 10,
  mix: {get: 50%, put: 40%, cas: 10%}, timeout: 1s}
run: {duration: 16s, warmup: 1s, heal: 12s, seeds: 1..20}
faults:
  - {at: 2s, isolate: leader, for: 800ms}
  - {at: 4s, isolate: leader, for: 800ms}
  - {at: 6s, isolate: leader, for: 800ms}
  - {at: 8s, isolate: leader, for: 800ms}
  - {at: 10s, isolate: leader, for: 800ms}
expect:
  - safe
  - linearizable
  - live
  - elections: {max: 9}
plots: [latency, availability, leaders]
