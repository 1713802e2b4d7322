# The report of a failed connection waits behind a message that is delayed by 47 s, until the heal.
scenario: 1
release: 1.10.0
name: delayed-connection
cluster:
  - group: views
    protocol: multipaxos
    nodes: 1
    app: views
    options:
      heartbeat: 91ms
      snapshot: 46
      lease: 1s
  - group: store
    protocol: primarybackup
    nodes: 2
    app: decree
    options:
      replication: semi-sync
      heartbeat: 54ms
      view_retry: 26ms..52ms
      window: 16
      sessions: 130
      snapshot: 5
      snapshot_chunk: 86
    asks: [views]
network:
  mode: connections
  default:
    latency: 3ms
workload:
  clients: 1
  think: 2400ms
  keys: 1
  script:
    - {at: 0s, client: c1, asks: n2, to: propose k0}
run:
  duration: 110ms
faults:
  - {at: 0s, delay: n2 <-> n3, by: 13s}
  - {at: 0s, delay: n3 -> n2, by: 8148ms}
  - {at: 0s, delay: n3 -> n2, by: 13s}
  - {at: 10ms, delay: n2 <-> n3, by: 13s}
  - {at: 10ms, cut: n2 -> n3}
expect:
  - safe
  - live
plots: []
