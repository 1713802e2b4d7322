scenario: 1
name: primarybackup-failover
shows: Latency, failover time and lost writes of the three replication modes, when the primary
  fails. One backup is near the primary, and the other is far.
cluster:
  - {group: views, protocol: raft, nodes: 3, app: views}
  - {group: store, protocol: primarybackup, nodes: 3, asks: [views], app: register,
    options: {replication: async}}
network:
  regions: {primary: [n4, c1, c2, c3, c4], near: [n1, n2, n3, n6], far: [n5]}
  rtt: {primary: {primary: 1ms, near: 20ms, far: 60ms}, near: {near: 1ms, far: 60ms}, far: {far: 1ms}}
disk: {sync: 1ms}
workload: {clients: 4, rate: 400/s, arrival: poisson, keys: 20, mix: {write: 100%}, timeout: 2s}
# With timeouts that are scaled to the far backup, the failover would not end before the heal.
run: {duration: 4500ms, warmup: 1s, heal: 4s, fit: none}
faults:  # n4 is the first primary, because it has the lowest number.
  - {at: "uniform(3400ms, 3450ms)", isolate: n4}
expect: [safe, consistent, live]
plots: [latency, leaders]
sweep:
  seeds: 1..20
  vary:
    cluster.store.options.replication: [sync, semi-sync, async]
  plots:
    - lost_writes vs replication name=primarybackup-lost-writes stat=mean
    - latency_p50 vs replication name=primarybackup-latency
    - failover vs replication name=primarybackup-failover stat=mean
