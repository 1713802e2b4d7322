# Heartbeats arrive faster than a node handles them, so its queue grows even without clients.
scenario: 1
name: endless-work
cluster:
  protocol: raft
  nodes: 4
  voters: 2
  app: decree
  options:
    election_timeout: 150ms..310ms
    heartbeat: 2700us
    batch: 1
    pipeline: 1
    reads: lease
    follower_reads: true
    lease_drift_ppm: 1000
    pre_vote: true
    sticky_leader: true
    check_quorum: false
network:
  default:
    latency: uniform(13ms, 220ms)
    loss: 7.3%
disk:
  sync: uniform(2300us, 19ms)
  crash: reorder
  torn: 100%
process:
  service: 4300us
workload:
  think: 0s
  backoff: uniform(80ms, 240ms)
  keys: 6
  skew: zipf(0.49)
  timeout: 2300ms
  operations: 140
  patience: uniform(871720us, 1.74344s)
  shuffle: true
run:
  duration: 2s
  heal_mode: random
  heal_events: 5800
  heal_cost: 8700
  safety_only: true
  probe_keys: 0
  guided: true
  max_events: 20M
  seeds: 732203504
  strict: true
  warmup: 0s
  fit: none
nemesis:
  - every: exponential(mean=1300ms)
    for: uniform(360ms, 720ms)
    choose: {partition: 1}
    target: leader
    swarm: false
    weather: steady
    split_clients: 100%
buggify: 68%
expect:
  - safe
  - linearizable
plots: []
