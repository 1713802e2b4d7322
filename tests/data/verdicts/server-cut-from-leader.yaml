# Clients know only n3. It cannot reach the leader n2, which has a quorum with n1.
scenario: 1
name: server-cut-from-leader
cluster:
  protocol: zab
  nodes: 3
  servers: 1
  app: decree
  options:
    sync: true
    init_timeout: 770ms
    batch: 150
    window: 16
    sessions: 110
    snapshot_chunk: 32
    committed_log: 31
    staggered: false
network:
  default:
    latency: 3ms
workload:
  keys: 3
  script:
    - {at: 13250ms, client: c1, asks: n3, to: propose k0}
    - {at: 13250ms, client: c2, asks: n3, to: propose k0}
    - {at: 14075ms, client: c3, asks: n3, to: propose k1}
    - {at: 17696ms, client: c4, asks: n3, to: propose k2}
    - {at: 18696ms, client: c1, asks: n3, to: propose k2}
run:
  duration: 20696ms
faults:
  - {at: 0s, cut: n2 <-> n3}
overrides:
  - {choice: latency, of: Notification, from: n3, to: n1, nth: 1, is: 1800us}
  - {choice: latency, of: Notification, from: n3, to: n1, nth: 2, is: 5ms}
expect:
  - safe
plots: []
