scenario: 1
name: raft-connections
shows: Raft over TCP-like connections. A lost packet delays all later messages on its connection,
  and a crash or partition discards the messages in flight. A crash may also lose unsynced writes
  out of order.
cluster: {protocol: raft, nodes: 5, app: kv}
network:
  mode: connections
  retransmit: 60ms
  fast_retransmit: false
  default: {latency: "uniform(1ms, 5ms)", loss: 2%}
disk: {sync: exponential(mean=2ms), crash: reorder}
workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 10,
  mix: {get: 50%, put: 40%, cas: 10%}, timeout: 1s}
run: {duration: 30s, warmup: 2s, heal: 25s, seeds: 1..20}
faults:
  - {at: 5s, crash: leader, for: 1s}
  - {at: 9s, partition: [[leader, follower], [rest]], for: 3s}
  - {at: 14s, crash: random_minority, for: 500ms}
  - {at: 17s, cut: follower -> rest, for: 2s}
  - {at: 21s, crash: all, for: 500ms}
expect:
  - safe
  - linearizable
  - live
plots: [latency, availability, leaders]
