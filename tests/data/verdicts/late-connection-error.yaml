# n2 tries to connect during a partition of 4 ms, and learns of the failure 50 ms later.
scenario: 1
release: 1.10.0
name: late-connection-error
cluster:
  - group: a
    protocol: single
    nodes: 1
    app: decree
  - group: asking
    protocol: router
    nodes: 1
    app: decree
    options:
      retry: 50ms..100ms # default
    asks: [a]
network:
  mode: connections
  retransmit: bimodal(790us, 16ms, share=28%)
  default:
    latency: exponential(mean=1100us)
disk:
  sync: 10ms
  torn: 0%
workload:
  clients: 3
  rate: 100/s
  arrival: poisson
  backoff: uniform(23500us, 70500us)
  patience: uniform(50ms, 100ms)
  keys: 16
  skew: zipf(3.1)
  timeout: 1500ms
run:
  duration: 2500ms
  heal_mode: random
  heal_events: 2000
  heal_cost: 3100
  quiet_after_heal: true
  probe_keys: 16
  guided: true
  max_events: 20M
  seeds: 631200471
  strict: true
nemesis:
  - every: exponential(mean=410ms)
    for: uniform(3600us, 18ms)
    choose: {crash: 1, loss: 1, delay: 1}
    swarm: false
    amounts: wide
    after: sent
    burst: 3
    same_target: 0%
    wait: uniform(0s, 30ms)
    single_link: 100%
  - every: exponential(mean=310ms)
    for: uniform(2200us, 11ms)
    choose: {partition: 1, isolate: 1}
    target: n1
    swarm: false
    weather: steady
    burst: 3
    wait: uniform(0s, 600ms)
    split_clients: 100%
  - every: exponential(mean=20ms)
    between: 980ms..2500ms
    for: uniform(125ms, 250ms)
    choose: {partition: 1}
    target: n1
    swarm: false
    weather: steady
    after: sent redirect
    wait: uniform(0s, 300ms)
    limit: 18
    aimed: true
plots: []
