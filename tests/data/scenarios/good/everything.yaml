# Every key, and none of them at its default.
scenario: 1
release: 2.0.0
name: every-key_1
shows: "It's said: \"every\" key # has a value, é too"
cluster:
  - group: log
    protocol: raft
    nodes: 7
    servers: 6
    leader: far-east
    app: kv
    options: {election_timeout: 1500ms..2s, heartbeat: 75ms, batch: 10, pipeline: 2}
network:
  mode: connections
  schedule: pct
  retransmit: bimodal(100ms, 1s, share=12.5%)
  fast_retransmit: false
  adaptive_retransmit: false
  default:
    latency: normal(mean=5ms, sd=1500us)
    loss: 0.00000003%
    held_back: constant(7ms)
    corrupt: 0.5%
    corrupt_undetected: 0.25%
    bandwidth: 1.5MB/s
    buffer: 64KB
  regions:
    east: [n1, c1, n2]
    far-east: [n3, n4, c2]
    alone: [n7]
  rtt:
    east: {east: 1ms, far-east: 66ms}
    far-east: {far-east: 700us, alone: 1s}
    alone: {east: 0s}
  jitter: exponential(mean=500us)
  bandwidth:
    far-east: {alone: none, east: 10MB/s}
  links:
    - {from: n1, to: c2, latency: 3us, loss: 99.99999998%, held_back: "uniform(1ns, 2ns)"}
    - from: c2
      to: n1
    - {from: n1, to: n3, latency: exponential(mean=500us), buffer: 1B, corrupt: 0%}
    - {from: n3, to: n1, loss: 1%, bandwidth: none}
    - {from: n4, to: n1, loss: 1%}
disk: {write: 20us, sync: "pareto(p50=1ms, p99=30ms)", crash: reorder, torn: 33.3%, bandwidth: 200MB/s, concurrent_syncs: 4}
clocks: {offset: exponential(mean=20ms), drift: 200ppm, origin: 300h}
process: {service: empirical(p0=1us, p50=2us, p99.9=2us, p99.99999998=9us, p100=1ms), bandwidth: 1GB/s, send: 2us, send_bandwidth: 2GB/s, nic_bandwidth: 125MB/s, messages: {clients: {service: 0s, bandwidth: none}, AppendEntries: {send: "uniform(1us, 3us)", send_bandwidth: 1GB/s}}}
per_node:
  n2:
    disk: {write: 0s, sync: "uniform(1ms, 2ms)", bandwidth: none, concurrent_syncs: 1}
    process: {service: 1ms, bandwidth: 1MB/s, send: 1ms, send_bandwidth: 2MB/s, nic_bandwidth: 3MB/s}
  n1: {options: {election_timeout: 1s..1200ms}}
workload:
  voters_change: 1h
  voters_change_on_election: 50%
  voters_replace: 1h
  random_server: true
  shuffle: false
  read_after_write: 30%
  server: any
  clients: 12
  rate: 7/m
  arrival: constant
  backoff: 0s
  patience: uniform(120ms, 180ms)
  patience_max: 1.5x
  inserts: 10%
  read_modify_write: 20%
  keys: 20K
  skew: zipf(1.001)
  mix: {get: 33.33%, put: 33.34%, delete: 0.5%, append: 0.5%, cas: 32.33%}
  isolation: [read-atomic, strong-read-committed]
  timeout: 1.5s
  parts: 0
  operations: 1000000
  starts: 2.25s
  value_size: 1KB
  value_size_max: 1MB
  kill_on_timeout: true
run: {duration: 1.5h, warmup: 61s, heal: 80m, heal_mode: core, heal_events: 9000,
  heal_cost: 14000, delay_after_heal: 1ms, safety_only: true, probe_leaders: true,
      quiet_after_heal: true, every_node_serves: true, end_on_recovery: true, probe_keys: 5,
      leader_rotations: 2, probe_membership: true, first_operation: get,
      strict: true, waive: [not-served, trigger-never-fired], known_crashes: raft/protocol-crashed,
      guided: true, max_events: 12345, seeds: 7}
faults:
  - {at: 1ns, crash: [n1, leader, follower, random], for: 3s}
  - {at: "uniform(2s, 3s)", pause: random_minority}
  - {at: 3s, wipe: n7, for: 12s}
  - {at: 4s, partition: [leader, [n2, clients], [rest, c3]]}
  - {at: 5s, cut: n1 + n2 -> rest, for: 1m}
  - {at: 6s, loss: all <-> all, share: 20%}
  - {at: 7s, delay: n1<->leader, by: 30ms}
  - {at: 8s, slow_disk: all, times: 1.5x}
  - {at: 9s, write_error: random_majority}
  - {at: 9s, write_error: n3, share: 1%}
  - {at: 10s, clock_jump: n2, by: -3s}
  - {at: 11s, clock_drift: [n2, n3], ppm: -500ppm}
  - {at: 12s, bridge: [leader, [n2, n3], rest], for: 1s}
  - {at: 13s, ring: [n1, n2, [n3, n4, c1], n5]}
  - {at: 14s, chain: [leader, follower, random_majority]}
  - {at: 15s, isolate: [leader, random], clients: stay, for: exponential(mean=2s)}
  - {at: 16s, full_disk: random_minority, for: 2s}
  - {at: 17s, lying_sync: leader}
  - {at: 18s, rot: n5}
  - {at: 18s, rot: [n6, n7], record: 17}
  - {at: 12s, drop: n1 -> all, type: AppendEntries}
  - {at: 12s, drop: clients <-> n1 + n2, type: answer, share: 50%, for: 2s}
  - {at: 13s, corrupt: n1 -> rest, share: 10%}
  - {at: 13s, corrupt_undetected: n1 <-> all, share: 10%}
  - {at: 14s, bandwidth: all -> clients, to: 9.5KB/s}
  - {at: 15s, flaky: n1 <-> n2}
  - {at: 15s, flaky: n1 <-> n2, each: 20ms}
  - {at: 16s, admit: n7}
  - {at: 17s, dismiss: leader}
  - {at: 17s, transfer: n2}
  - {at: 18s, replace: n3}
  - {at: 19s, reconfigure: [n1, n2, n4]}
  - {at: 20s, power_cut: all, for: 1s}
  - {at: 20s, buggify: leader, point: step-down, share: 1%}
  - {at: 8s, slow_cpu: leader, times: 3x}
  - {at: 8s, stalled_sync: leader, for: 1s}
  - {at: 9s, freeze: n1, for: 1s}
nemesis:
  - {every: "exponential(mean=6s)", between: 5s..50s, for: uniform(1s, 5s),
     choose: {crash: 3, pause: 2, clock_jump: 1000}, target: [leader, n3], swarm: false}
  - {every: 1ms, between: 0s..1m, beyond_model: true, choose: {wipe: 1}, weather: steady}
  - {every: 2s, amounts: wide, after: reached a leader was deposed, until: rare, until_count: 2,
     aimed: true, burst: 2, same_target: 50%, repeat: 1, wait: 1ms, limit: 9, single_link: 5%, split_clients: 5%,
     shapes: jepsen, direction: inbound}
  - {every: 3s, pattern: reelection}
  - {every: 4s, before: received RequestVote, nth: 2}
buggify: 25%
failures: {mtbf: "exponential(mean=1h)", mttr: 1m, fault: pause, target: [n1, n2], starts: 1s}
overrides:
  - {choice: loss, of: AppendEntries, from: n1, to: n2, nth: 3, is: no, since: LEADER_ELECTED 2}
draw:
  cluster.log.options: [{}, {heartbeat: 20ms}]
  workload.skew: [uniform, zipf(1.5)]
  disk: [{crash: keep}, {write: "uniform(1ms, 2ms)", sync: 1ms}]
bugs: [raft.vote-not-persisted]
expect:
  - linearizable
  - live
  - availability: {min: 95.5%}
  - recovers: {within: 2s, after: fault}
  - recovers: {within: 3s}
  - latency: {p50: 20ms, p95: 100ms, p99: 250ms, max: 1s, region: east, operation: put}
  - latency: {max: 50ms, metric: latency_p90, period: during}
  - messages_per_operation: {max: 20}
  - elections: {max: 0, skip: true}
  - limit: {metric: outage, min: 1ms, max: 500ms, skip: true}
  - baseline: {file: "kept, here.json", within: 2.5%}
stop_on: [vote-once, linearizability]
plots: [leaders]
regression:
  finding: raft/vote-once/double-vote
  nearby_runs: 3
  reproduces: 12.5%
  timeout: 300ms
  messages: RequestVote, RequestVoteReply
  timers: election
  buggify: snapshot-now
  strict: true
  source: /nonexistent/raft.yaml
  from_protocol: true
  set: {run.strict: true}
  wider_budget: 5
  original: {scenario: 1, name: original, cluster: {nodes: 3}}
