# A membership change removes n2 during the check that each voter serves requests.
scenario: 1
release: 1.10.0
name: late-removal
cluster:
  protocol: raft
  nodes: 3
  app: register
  options:
    election_timeout: 130ms..260ms
    heartbeat: 95ms
    batch: 2
    early_acks: true
    sessions: 3800
    snapshot: 160
    snapshot_chunk: 32
    lease_drift_ppm: 3200
    pre_vote: true
    sticky_leader: true
    transfer: true
    membership: single
network:
  mode: connections
  retransmit: 15ms
  default:
    latency: uniform(4800us, 14ms)
disk:
  sync: 15ms
  crash: reorder
clocks:
  offset: uniform(-2200s, 2200s)
workload:
  clients: 12
  rate: 100/s
  arrival: poisson
  backoff: uniform(8ms, 24ms)
  keys: 1
  mix: {read: 76%, write: 6%, cas: 18%}
  timeout: 570ms
  voters_change: exponential(mean=5300ms)
  voters_replace: exponential(mean=110ms)
run:
  duration: 5300ms
  heal_mode: random
  heal_events: 5000
  heal_cost: 7500
  quiet_after_heal: true
  probe_keys: 2
  max_events: 20M
  seeds: 922004968
  strict: true
nemesis:
  - every: exponential(mean=52ms)
    for: uniform(85ms, 170ms)
    choose: {crash: 1, ring: 1, reconfigure: 1}
    swarm: false
    weather: steady
    wait: uniform(0s, 85ms)
    split_clients: 100%
    pattern: unacknowledged
  - every: exponential(mean=34ms)
    between: 2500ms..5300ms
    for: uniform(475ms, 950ms)
    choose: {pause: 1, power_cut: 1}
    swarm: false
    weather: steady
    after: reached a deposed leader responded to a pending request
    burst: 2
    wait: uniform(0s, 57ms)
    limit: 28
    aimed: true
  - every: exponential(mean=830ms)
    between: 1s..5300ms
    for: uniform(300ms, 600ms)
    choose: {pause: 1}
    swarm: false
    weather: steady
    after: reached an uncommitted configuration was rolled back
    limit: 1
    aimed: true
plots: []
