# A packet with undetected corruption makes a write end with an unknown outcome.
scenario: 1
name: altered-packet
cluster:
  - group: log
    protocol: single
    nodes: 1
    app: none
  - group: names
    protocol: namenode
    app: none
    "on": log
  - group: data
    protocol: blockstore
    nodes: 3
    app: kv
    options:
      k: 6
      block_size: 0
      packets: 3
      repair_streams: 13
      heartbeat: 50ms
      report: 500ms
      scrub: 2s
      retry: 64ms..96ms
    asks: [names]
network:
  default:
    latency: exponential(mean=200us)
    reorder: 3.9%
    held_back: lognormal(p50=260ms, p99=1200ms)
    corrupt_undetected: 3%
disk:
  sync: bimodal(600us, 9300us, share=6.8%)
clocks:
  drift: 1600ppm
workload:
  clients: 5
  rate: 21/s
  arrival: poisson
  backoff: uniform(18ms, 54ms)
  patience: uniform(175ms, 350ms)
  keys: 4
  mix: {get: 1%, put: 54%, delete: 45%}
  timeout: 960ms
  voters_change: 1h
  read_after_write: 0%
  shared_routing: false
  shuffle: false
run:
  duration: 4400ms
  heal_mode: random
  heal_events: 6600
  heal_cost: 9900
  probe_leaders: true
  probe_keys: 16
  guided: true
  max_events: 20M
  seeds: 1831201102
  strict: true
  warmup: 0s
nemesis:
  - every: exponential(mean=410ms)
    for: 5ms
    choose: {crash: 1}
    swarm: false
    weather: steady
    after: any
plots: []
