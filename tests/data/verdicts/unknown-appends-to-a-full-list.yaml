# A list becomes full, and many of the appends that it then refuses have an unknown outcome.
scenario: 1
name: unknown-appends-to-a-full-list
cluster:
  - group: config-log
    protocol: raft
    nodes: 3
    voters: 1
    app: none
    options:
      heartbeat: 91ms
      batch: 2
      pipeline: 3
      sessions: 2
      snapshot: 10
      reads: read-index
      follower_reads: true
      sticky_leader: true
      check_quorum: false
      candidate_timeout: 1500ms..1630ms
  - group: config
    protocol: dht
    app: kv
    options:
      slots: 2
      virtual_nodes: 100
      initial_groups: 8
      retry: 40ms..64ms
    "on": config-log
  - group: a-log
    protocol: raft
    nodes: 3
    voters: 1
    app: none
    options:
      election_timeout: 100ms..200ms
      heartbeat: 75ms
      batch: 6
      pipeline: 20
      sessions: 13K
      snapshot: 1
      snapshot_chunk: 72
      lease_drift_ppm: 1000
      pre_vote: true
      sticky_leader: true
      check_quorum: false
      membership: joint
  - group: a
    protocol: dht
    app: kv
    options:
      slots: 2
      initial_groups: 6
      retry: 31ms..86ms
    "on": a-log
  - group: b-log
    protocol: raft
    nodes: 3
    app: none
    options:
      heartbeat: 7500us
      batch: 1
      early_acks: true
      snapshot: 2
      snapshot_chunk: 2300
      reads: read-index
      lease_drift_ppm: 6000
      sticky_leader: true
      check_quorum: false
      transfer: true
      membership: joint
      candidate_timeout: 550ms..830ms
  - group: b
    protocol: dht
    app: kv
    options:
      slots: 17
    "on": b-log
network:
  default:
    latency: 260us
    reorder: 3.6%
    held_back: uniform(83ms, 470ms)
    corrupt: 1%
disk:
  sync: exponential(mean=1400us)
clocks:
  offset: uniform(-10s, 10s)
  drift: 100000ppm
workload:
  rate: 110/s
  arrival: poisson
  backoff: uniform(60ms, 180ms)
  patience: uniform(215ms, 430ms)
  keys: 16
  skew: zipf(3)
  mix: {append: 50%, cas: 50%}
  timeout: 1200ms
  voters_change: exponential(mean=300ms)
run:
  duration: 40s
  heal_mode: random
  heal_events: 280K
  safety_only: true
  max_events: 20M
  seeds: 9312260956
  warmup: 0s
  fit: none
nemesis:
  - every: exponential(mean=1300ms)
    for: uniform(1050ms, 2100ms)
    choose: {pause: 1}
    target: leader
    swarm: false
    weather: steady
    amounts: wide
    split_clients: 100%
  - every: exponential(mean=1600ms)
    for: uniform(300ms, 1500ms)
    choose: {partition: 1, slow_disk: 1}
    swarm: false
    after: rare
    burst: 2
    wait: uniform(0s, 1800ms)
    single_link: 100%
    split_clients: 50%
  - every: exponential(mean=2600ms)
    for: 7200ms
    choose: {crash: 1}
    swarm: false
    weather: steady
    amounts: wide
    after: observed
    until: observed LEADER_ELECTED
    until_count: 2
    wait: uniform(0s, 13ms)
    split_clients: 50%
  - every: exponential(mean=13s)
    for: uniform(136ms, 680ms)
    choose: {crash: 16, pause: 3, wipe: 3, partition: 7, cut: 5, loss: 1, delay: 5, slow_disk: 3, write_error: 1, clock_jump: 3, clock_drift: 2, bridge: 1, ring: 1, chain: 1, isolate: 5, full_disk: 1, rot: 1, drop: 6, corrupt: 1, duplicate: 1, reorder: 1, bandwidth: 1, flaky: 1, transfer: 1, power_cut: 3, hold: 4, replay: 2}
    target: leader
    burst: 3
    wait: uniform(0s, 1800ms)
    single_link: 100%
    split_clients: 50%
  - every: exponential(mean=610ms)
    for: uniform(1100ms, 5500ms)
    choose: {crash: 1}
    swarm: false
    weather: steady
    after: rare
    wait: uniform(0s, 1800ms)
    single_link: 100%
failures:
  mtbf: exponential(mean=10s)
  mttr: exponential(mean=15ms)
expect:
  - safe
  - linearizable
plots: []
