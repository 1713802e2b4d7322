# no operation invoked after the heal succeeded (4000 ms after the heal at 1 ms): a healed cluster
# must respond and converge within 30 protocol timeouts of 100 ms plus one client timeout
# Finding: primary-backup/liveness/no-response-after-heal
# From primary-backup, seed 5, minimized from 2953 to 2734 events.
# needs: 1 crash fault
#     time  event  node  step
#   0.000s      1        fault: crash n1, for 1ms
#   0.001s      3  n1    disk synced up to write 1 => entered term 1; write 2: appended entry 1/1,
#                          no command; was elected, term 1; entered term 2; CRASHED
#   0.001s      3  n1    CRASHED log ends at 1 (torn write) => n1 notes: lost writes: log entry 1
#   0.001s      3  n1    BOOTED restart => write 3: cell 0, 8 bytes
#   0.002s      4  n1    disk synced up to write 3 => write 4: appended entry 2/2, no command; was
#                          elected, term 2; set timer resend; sent Append to n2; now role=leader
#   0.006s      8  n2    received Append term=2 commit=0 from n1 #4 => write 1: cell 0, 8 bytes; n2
#                          notes: reported copied index=0; entered term 2; sent Ack last_index=0 to
#                          n1
#   3.948s   2689  n1    received operation 120: read k0 from c1 => write 334: appended entry 332/2,
#                          operation 120: read k0; sent Append to n2
#   3.952s   2694  n2    received Append term=2 commit=0 from n1 #2689 => n2 notes: reported copied
#                          index=0; sent Ack to n1
#   3.955s   2696  n1    ignored Ack last_index=0 from n2 #2694
#   3.982s   2722  n1    timer resend after 20ms => set timer resend; sent Append to n2 [last of 92
#                          similar]
#   3.983s   2723  n2    received Append term=2 commit=0 from n1 #2720 => n2 notes: reported copied
#                          index=0; sent Ack to n1
#   3.985s   2724  n2    received Append term=2 commit=0 from n1 #2722 => n2 notes: reported copied
#                          index=0; sent Ack to n1 [last of 257 similar]
#   3.986s   2725  n1    ignored Ack last_index=0 from n2 #2723
#   3.988s   2726  n1    ignored Ack last_index=0 from n2 #2724 [last of 259 similar]
#   story of      entry 1
#                 n1 appended (term 1) #3, lost in a crash #3, restarted #3, synced #6
#   story of      operation 120
#                 n1 received #1962
#                 n2 received #2015, redirected #2015, received #2148, redirected #2148, received
#                   #2396, redirected #2396, received #2684, redirected #2684
#   story of      entry 244
#                 n1 appended (term 2) #1962, synced #1963
#   story of      entry 250
#                 n1 appended (term 2) #2020, synced #2023
#   request       operation 120 (read), invoked at 2.976 s
#                 n2 sent redirect operation 120 to n1, 4 times
#                 n1 did not respond
#   at the end    n1 up, role=leader, log ends at 337; waits for timer resend (set in #2722, due
#                   from 4.002 s); is stuck at entry 1
#                 n2 up, role=follower; has no timer
scenario: 1
name: primary-backup-register-5
directory: [.., "{{cwd}}"]
plugins: [./protocol.so]
cluster:
  protocol: primary-backup
  nodes: 2
  app: register
network:
  default:
    latency: 3ms
workload:
  clients: 1
  keys: 1
  script:
    - {at: 0s, client: c1, asks: n2, to: read k0}
run:
  duration: 1ms
  seeds: 10
  waive: [fault-takes-effect, request-prompt]
faults:
  - {at: 0s, crash: n1}
expect:
  - safe
  - live
plots: []
regression:
  finding: primary-backup/liveness/no-response-after-heal
  release: 1.10.0
  nearby_runs: 2123
  reproduces: 7.38%
  timeout: 100ms
  messages: "Append, Ack"
  timers: resend
  strict: true
  from_protocol: true
  set: {run.strict: true}
  wider_budget: 1200
  original: {scenario: 1, name: primary-backup-decree, cluster: {nodes: 4, app: decree}, network: {schedule: starves, default: {latency: "uniform(750us, 5900us)"}}, disk: {sync: 6200us}, clocks: {drift: 53000ppm}, workload: {clients: 9, rate: 440/s, arrival: constant, backoff: "uniform(1500us, 4500us)", patience: "uniform(6500us, 13ms)", keys: 6, skew: zipf(0.95), timeout: 190ms, operations: 30, random_server: true, starts: 200ms}, run: {duration: 400ms, heal_events: 70K, heal_cost: 100K, probe_leaders: true, probe_keys: 16, max_events: 20M, seeds: 5, strict: true}, nemesis: [{every: 0.240909086s, for: 20ms, choose: {cut: 1}, target: leader, swarm: false, weather: steady, limit: 1, direction: outbound}, {every: 0.26818181s, for: 400ms, choose: {crash: 1}, target: leader, swarm: false, weather: steady, limit: 1}]}
