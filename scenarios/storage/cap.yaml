# Each system has five nodes. The partition leaves n1 and n2, with half of the clients, on the
# minority side. For primary-backup, that side has the primary, and the other has the view service.
scenario: 1
name: cap
shows: Raft, primary-backup and Dynamo under the same partition. A system that keeps serving the
  minority side returns stale reads, and asynchronous replication also loses acknowledged writes.
cluster: {protocol: dynamo, nodes: 5, app: kv}
network:
  mode: connections
  default: {latency: "uniform(1ms, 3ms)"}
disk: {sync: 2ms}
workload: {clients: 8, rate: 200/s, arrival: poisson, keys: 200, timeout: 500ms, starts: 600ms,
  mix: {get: 50%, put: 50%}}
run: {duration: 7s, heal: 6s, warmup: 1s}
faults:
  - {at: 2s, partition: [[n1, n2, c1, c2, c3, c4], [rest, c5, c6, c7, c8]], for: 3s,
    label: partition}
expect: [safe, consistent, live]
plots: []
sweep:
  seeds: 1..20
  vary:
    system:
      Raft:
        cluster: {protocol: raft, nodes: 5, app: kv, options: {pre_vote: true}}
      PB sync:
        cluster:
          - {group: views, protocol: raft, nodes: 3, app: views}
          - {group: store, protocol: primarybackup, nodes: 5, asks: [views], app: kv,
            options: {replication: sync}}
        faults.1.partition: [[n4, n5, c1, c2, c3, c4], [rest, c5, c6, c7, c8]]
      PB async:
        cluster:
          - {group: views, protocol: raft, nodes: 3, app: views}
          - {group: store, protocol: primarybackup, nodes: 5, asks: [views], app: kv,
            options: {replication: async}}
        faults.1.partition: [[n4, n5, c1, c2, c3, c4], [rest, c5, c6, c7, c8]]
      Dynamo strict:
        cluster.options: {sloppy_quorum: false}
      Dynamo sloppy:
        cluster.options: {sloppy_quorum: true}
  plots:
    - availability vs time by system name=cap window=250ms yrange=0%..100%
      and cdf latency by system log=x
      and stale_reads vs availability_minority by system
      and bars lost_keys vs system stat=mean
