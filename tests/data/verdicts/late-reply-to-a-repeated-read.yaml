# A read runs twice, and its reply is sent thousands of log entries after the second time.
scenario: 1
name: late-reply-to-a-repeated-read
cluster:
  protocol: raft
  nodes: 1
  app: bank
  options:
    heartbeat: 76ms
    batch: 100
    early_acks: true
    snapshot: 5
    snapshot_chunk: 83
    lease_drift_ppm: 1000
    pre_vote: true
    sticky_leader: true
    check_quorum: false
    membership: joint
    candidate_timeout: 180ms..199ms
network:
  default:
    latency: exponential(mean=2400us)
    loss: 0.19%
disk:
  sync: uniform(82ms, 200ms)
  torn: 100%
clocks:
  offset: uniform(-1600s, 1600s)
workload:
  clients: 10
  rate: 160K/s
  arrival: poisson
  backoff: uniform(55ms, 165ms)
  patience: uniform(25500us, 51ms)
  keys: 10
  skew: zipf(0.37)
  timeout: 1900ms
  operations: 11K
  random_server: true
  starts: 1200ms
  shuffle: false
run:
  duration: 2100ms
  heal_mode: random
  heal_events: 310K
  delay_after_heal: 27us
  probe_leaders: true
  max_events: 20M
  seeds: 2612260668
  warmup: 0s
  fit: none
nemesis:
  - every: exponential(mean=510ms)
    for: uniform(395ms, 790ms)
    choose: {pause: 1}
    target: leader
    swarm: false
    weather: steady
    split_clients: 100%
  - every: exponential(mean=300ms)
    for: bimodal(970us, 15ms, share=5.1%)
    choose: {crash: 1}
    swarm: false
    weather: steady
    after: wrote
    wait: uniform(0s, 600ms)
    single_link: 100%
plots: []
