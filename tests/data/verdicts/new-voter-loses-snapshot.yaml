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
    latency: uniform(6200us, 23ms)
    loss: 8.6%
    duplicate: 1.5%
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
  - {at: 240ms, full_disk: n1, for: 0.064087822s}
  - {at: 0.244623015s, admit: n3}
  - {at: 360ms, full_disk: n3, for: 0.14037188s}
  - {at: 0.410730996s, partition: [n2, [n1, n3, clients]], for: 1.360648092s}
  - {at: 660ms, rot: n2}
