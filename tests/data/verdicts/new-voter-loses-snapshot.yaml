# n3 becomes the third voter and applies a snapshot, but its write fails. Then only n2 knows of the
# change, and its disk is corrupted.
scenario: 1
name: new-voter-loses-snapshot
cluster:
  protocol: multipaxos
  nodes: 3
  voters: 2
  app: decree
  options:
    fast_resend: false
    check_quorum_period: 4x
    election_timeout: 160ms..320ms
    window: 1
    sessions: 83
    lease: 260ms
    thrifty: true
    batch: 1
    pipeline: 2
    snapshot_layers: true
network:
  default:
    latency: 10ms
disk:
  sync: 5700us
  crash: keep
clocks:
  offset: uniform(-3500s, 3500s)
workload:
  clients: 9
  think: 0s
  backoff: uniform(38ms, 114ms)
  keys: 100
  script:
    - {at: 0s, client: c4, asks: n3, to: propose k44}
run:
  duration: 3s
  delay_after_heal: 800us
  seeds: 880138
faults:
  - {at: 300ms, admit: n3}
  - {at: 315ms, cut: n2 -> n1, for: 200ms}
  - {at: 350ms, full_disk: n3, for: 150ms}
  - {at: 410ms, partition: [n2, [n1, n3, clients]], for: 1360ms}
  - {at: 680ms, rot: n2}
