# A read runs twice, and the primary applies further writes before it may respond.
scenario: 1
name: duplicated-reads-at-a-primary
cluster:
  - group: views
    protocol: raft
    nodes: 3
    app: views
    options:
      election_timeout: 190ms..380ms
      pipeline: 7
      sessions: 8
      snapshot_chunk: 32
      reads: read-index
      follower_reads: true
      lease_drift_ppm: 1700
      pre_vote: true
      transfer: true
      membership: single
  - group: store
    protocol: primarybackup
    nodes: 5
    app: kv
    options:
      failure_timeout: 190ms
      view_retry: 19ms..38ms
      batch: 5
      sessions: 190
      snapshot: 120
    asks: [views]
network:
  default:
    latency: 1ns
    duplicate: 51%
disk:
  write: exponential(mean=560ns)
  sync: 1ns
  crash: reorder
  torn: 100%
clocks:
  offset: uniform(-2700us, 2700us)
  drift: 4200ppm
workload:
  clients: 5
  rate: 1300/s
  arrival: poisson
  backoff: uniform(27ms, 81ms)
  keys: 6
  mix: {get: 2%, put: 50%, delete: 15%, append: 20%, cas: 13%}
  timeout: 2300ms
  patience: uniform(115ms, 230ms)
  read_after_write: 0%
  shared_routing: false
  shuffle: false
run:
  duration: 14s
  heal_mode: random
  heal_events: 1100K
  delay_after_heal: 1ns
  probe_leaders: true
  max_events: 20M
  seeds: 9312260814
  warmup: 0s
nemesis:
  - every: exponential(mean=1500ms)
    for: uniform(600ms, 1200ms)
    choose: {isolate: 1, power_cut: 1}
    target: leader
    swarm: false
    weather: steady
    amounts: wide
    burst: 2
    split_clients: 100%
  - every: exponential(mean=310ms)
    for: uniform(56ms, 280ms)
    choose: {crash: 1, cut: 1, flaky: 1}
    target: n8
    swarm: false
    amounts: wide
    after: observed
    burst: 2
    same_target: 0%
    wait: uniform(0s, 760ms)
    single_link: 50%
buggify: 16%
plots: []
