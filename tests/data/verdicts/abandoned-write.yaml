# The log is so overloaded that a data node gives up a write. It must still respond.
scenario: 1
name: abandoned-write
cluster:
  - group: log
    protocol: raft
    nodes: 3
    voters: 2
    app: none
    options:
      check_quorum_period: 4x
      election_timeout: 360ms..720ms
      heartbeat: 25ms
      batch: 1
      pipeline: 1
      sessions: 16K
      snapshot: 73
      reads: read-index
      follower_reads: true
      lease_drift_ppm: 22K
      membership: single
      candidate_timeout: 780ms..1340ms
  - group: names
    protocol: namenode
    app: none
    "on": log
  - group: data
    protocol: blockstore
    nodes: 8
    app: register
    options:
      k: 3
      m: 1
      block_size: 0
      packets: 3
      report: 500ms
      scrub: 2s
      retry: 75ms..131ms
    asks: [names]
network:
  default:
    latency: uniform(5100us, 76ms)
disk:
  sync: 0s
process:
  service: exponential(mean=200us)
workload:
  clients: 37
  rate: 7/s
  arrival: poisson
  backoff: uniform(18500us, 55500us)
  keys: 4
  mix: {read: 9%, write: 91%}
  timeout: 1900ms
  voters_change: exponential(mean=500ms)
  random_server: true
  patience: uniform(301164us, 602328us)
  read_after_write: 0%
run:
  duration: 6900ms
  heal_mode: random
  heal_events: 14K
  heal_cost: 21K
  safety_only: true
  probe_keys: 0
  max_events: 20M
  seeds: 931000365
  strict: true
  waive: [request-prompt]
  warmup: 0s
  fit: none
nemesis:
  - every: exponential(mean=900ms)
    for: uniform(800ms, 1600ms)
    choose: {crash: 1, slow_disk: 1, clock_jump: 1}
    swarm: false
    weather: steady
    amounts: wide
    wait: uniform(0s, 200ms)
    split_clients: 100%
    pattern: unacknowledged
expect:
  - safe
  - linearizable
plots: []
