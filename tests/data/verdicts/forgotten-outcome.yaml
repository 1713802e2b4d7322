# A snapshot takes a shard past the decision of its own transaction, and keeps only 2 outcomes.
scenario: 1
release: 1.10.0
name: forgotten-outcome
cluster:
  - group: log0
    protocol: zab
    nodes: 1
    app: none
    options:
      tick: 49ms
      finalize_wait: 8300us
      batch: 4
      window: 1900
      sessions: 3300
      snapshot: 1
      committed_log: 5
  - group: top0
    protocol: shards
    app: register
    options:
      timeout: 69ms..103ms
    "on": log0
  - group: log1
    protocol: multipaxos
    nodes: 2
    voters: 1
    app: none
    options:
      election_timeout: 130ms..260ms
      window: 50
      snapshot: 1
      sessions: 4
      thrifty: true
      pipeline: 4
      snapshot_layers: true
  - group: top1
    protocol: shards
    app: register
    options:
      outcomes: 2
    "on": log1
network:
  default:
    latency: uniform(550us, 9800us)
    reorder: 1.1%
    held_back: uniform(1ms, 3300us)
disk:
  sync: lognormal(p50=36us, p99=310us)
  crash: reorder
clocks:
  offset: uniform(-410ms, 410ms)
workload:
  clients: 5
  think: 0s
  backoff: uniform(50ms, 150ms)
  keys: 110
  skew: zipf(0.47)
  mix: {read: 50%, write: 25%, cas: 25%}
  parts: 5
  timeout: 2500ms
  operations: 76
run:
  duration: 7600ms
  heal_mode: random
  heal_events: 3700
  heal_cost: 5600
  probe_keys: 16
  max_events: 20M
  seeds: 921000016
  strict: true
nemesis:
  - every: exponential(mean=500ms)
    for: uniform(310ms, 620ms)
    choose: {delay: 1, isolate: 1, full_disk: 1}
    swarm: false
    weather: steady
    amounts: wide
    wait: uniform(0s, 30ms)
    single_link: 50%
    split_clients: 100%
    pattern: late_message
plots: []
