# n4 replaces the wiped n3. Then n1 is wiped too, before n2 and n4 have stored their snapshots.
scenario: 1
name: early-second-wipe
cluster:
  protocol: multipaxos
  nodes: 4
  voters: 3
  app: kv
  options:
    heartbeat: 37ms
    window: 45
    snapshot: 3
    sessions: 15
    lease: 310ms
    thrifty: true
    pipeline: 28
disk:
  sync: 10ms
workload:
  clients: 1
  backoff: uniform(20ms, 60ms)
  keys: 1
  script:
    - {at: 100ms, client: c1, asks: n3, to: cas k0}
run:
  duration: 360ms
  seeds: 2031200212
faults:
  - {at: 139ms, wipe: n3}
  - {at: 310ms, replace: n3}
  - {at: 360ms, crash: all}
  - {at: 360ms, wipe: n1}
expect:
  - safe
  - live
plots: []
