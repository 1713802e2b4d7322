scenario: 1
name: raft-clock-jumps
shows: Raft with wall clocks that jump by minutes or hours. Raft uses only monotonic timers, so the
  jumps have no effect.
cluster: {protocol: raft, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)"}
clocks: {offset: "uniform(0s, 5s)"}
workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 10,
  mix: {get: 50%, put: 40%, cas: 10%}, timeout: 1s}
run: {duration: 30s, warmup: 2s, heal: 25s, seeds: 1..20, waive: [fault-never-took-effect]}
faults:
  - {at: 5s, clock_jump: leader, by: 1h}
  - {at: 9s, clock_jump: leader, by: -1h}
  - {at: 13s, clock_jump: random_minority, by: -10m}
  - {at: 17s, clock_jump: all, by: 20m}
  - {at: 21s, clock_jump: random_majority, by: -1m}
expect:
  - safe
  - linearizable
  - live
  - availability: {min: 100%}
plots: [latency, availability, leaders]
