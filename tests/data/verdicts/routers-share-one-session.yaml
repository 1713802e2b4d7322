# Five routers evict each other from the only session, and each learns that from a final read.
scenario: 1
name: routers-share-one-session
cluster:
  - group: a
    protocol: multipaxos
    nodes: 3
    voters: 1
    app: decree
    options:
      fast_resend: false
      check_quorum_period: 4x
      election_timeout: 120ms..240ms
      heartbeat: 69ms
      snapshot: 5
      sessions: 1
      lease: 1200ms
      batch: 100
      pipeline: 1
      snapshot_layers: true
  - group: asking
    protocol: router
    nodes: 5
    app: decree
    options:
      retry: 42ms..44300us
    asks: [a]
network:
  default:
    latency: uniform(28us, 340us)
disk:
  sync: bimodal(1800ns, 10us, share=2.3%)
  crash: reorder
process:
  service: lognormal(p50=20us, p99=89us)
workload:
  clients: 2
  rate: 2/s
  arrival: poisson
  backoff: uniform(6ms, 18ms)
  keys: 15
  skew: zipf(1.6)
  timeout: 720ms
  patience: uniform(36ms, 72ms)
  shared_routing: false
  shuffle: false
run:
  duration: 51s
  heal_mode: random
  heal_events: 110K
  delay_after_heal: 11us
  probe_leaders: true
  max_events: 20M
  seeds: 2612260035
  warmup: 0s
nemesis:
  - every: 2100ms
    between: 0s..4200ms
    for: 51s
    choose: {isolate: 1}
    swarm: false
    weather: steady
    amounts: wide
    limit: 1
    single_link: 100%
    split_clients: 100%
  - every: 2100ms
    between: 0s..4200ms
    for: 51s
    choose: {hold: 1}
    target: n8
    swarm: false
    weather: steady
    amounts: wide
    limit: 1
    split_clients: 50%
  - every: 1050ms
    between: 0s..4200ms
    for: 1400ms
    choose: {cut: 1}
    target: random
    swarm: false
    weather: steady
    amounts: wide
    limit: 1
    split_clients: 50%
plots: []
