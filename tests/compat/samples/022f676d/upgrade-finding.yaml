# n1 appended entry 2 of term 1 (event 5 at 0.001 s), then n1 appended entry 2 of term 1 with a
# different command (event 9 at 0.003 s): entries with the same index and term must have the same
# command and prefix
# Finding: primary-backup/log-matching/log-mismatch
# From primary-backup, seed 2, minimized from 83 to 9 events.
# needs: 1 upgrade fault
# needs: network.default.latency=300us
#     time  event  node  step (> marks the violation)
#   0.001s      2  n1    disk synced up to write 1 => entered term 1; write 2: appended entry 1/1,
#                          no command; was elected, term 1; sent Append term=1 commit=0 +1 [1/1] to
#                          n2; now role=leader
# > 0.001s      5  n1    received operation 1: write k0 = 1 from c1 => write 3: appended entry 2/1,
#                          operation 1: write k0 = 1
#   0.002s      7  n1    CRASHED log ends at 2 (torn write) => n1 notes: lost writes: log entry 2
#   0.002s      7  n1    BOOTED restart, new version => write 4: log truncated from 2; write 5: cell
#                          1, 8 bytes; entered term 1; now role=follower
#   0.002s      7        fault: upgrade to new n1, 700us after sent redirect on n2
# > 0.003s      9  n1    disk synced up to write 5 => write 6: appended entry 2/1, no command; was
#                          elected, term 1; now role=leader
#   value         n1 in event 5: operation 1: write k0 = 1 #54d53987
#   value         n1 in event 9: no-op
#   story of      entry 2
#                 n1 appended (term 1) #5, lost in a crash #7, restarted #7, appended (term 1) #9
scenario: 1
name: primary-backup-register-upgrades-2
directory: [.., "{{cwd}}"]
plugins: [./protocol.so]
base: "../old/protocol.so"
cluster:
  protocol: primary-backup
  nodes: 2
  app: register
network:
  default:
    latency: 300us
workload:
  clients: 1
  keys: 1
  script:
    - {at: 1ms, client: c1, asks: n2, to: write k0}
run:
  duration: 102ms
  safety_only: true
  probe_keys: 0
  waive: [fault-takes-effect]
faults:
  - {after: sent redirect, where: all, wait: 700us, upgrade: leader}
expect:
  - safe
plots: []
regression:
  finding: primary-backup/log-matching/log-mismatch
  release: 1.10.0
  nearby_runs: 1801
  reproduces: 33.33%
  timeout: 100ms
  messages: "Append, Ack"
  timers: resend
  strict: true
  from_protocol: true
  set: {run.strict: true}
  wider_budget: 1200
  original: {scenario: 1, name: primary-backup-bank-upgrades, cluster: {nodes: 5, app: bank}, network: {default: {latency: "normal(mean=240us, sd=96us)", duplicate: 32%}}, disk: {sync: "bimodal(2600us, 5700us, share=12%)", torn: 0%}, clocks: {offset: "uniform(-25s, 25s)"}, workload: {clients: 10, rate: 75/s, arrival: poisson, backoff: "uniform(1650us, 4950us)", keys: 4, mix: {read: 25%, transfer: 75%}, timeout: 260ms, random_server: true, shuffle: false}, run: {duration: 1400ms, heal_mode: random, heal_events: 3300, heal_cost: 4900, probe_keys: 2, max_events: 20M, seeds: 2, strict: true}, nemesis: [{every: exponential(mean=61ms), for: "uniform(31ms, 62ms)", choose: {clock_jump: 1}, swarm: false, weather: steady, wait: "uniform(0s, 7400us)", single_link: 50%, split_clients: 100%, pattern: late_message}, {every: exponential(mean=460ms), for: "uniform(34ms, 170ms)", choose: {cut: 1, clock_jump: 1, isolate: 2}, swarm: false, weather: steady, amounts: wide, burst: 3, same_target: 50%, wait: "uniform(0s, 12ms)"}, {every: exponential(mean=87ms), for: "uniform(82ms, 410ms)", choose: {flaky: 1}, swarm: false, weather: steady, amounts: wide, single_link: 50%}, {every: exponential(mean=25ms), between: 19ms..1400ms, choose: {upgrade: 1}, target: random, swarm: false, weather: steady, limit: 2}]}
