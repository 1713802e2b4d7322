# The round-trip times are measurements between AWS regions; see sim/docs/cost-model.md. The jitter
# and the fsync latency are assumptions.
scenario: 1
name: epaxos-conflicts
shows: The write latency of EPaxos in five regions against the conflict rate. A conflict may need a
  second round trip, and its execution waits for its dependencies. Raft does not depend on conflicts.
cluster: {protocol: epaxos, nodes: 5, app: kv, options: {recovery_timeout: 1s..2s}}
network:
  mode: connections
  regions:
    us-east-1: [n1, c1]
    us-west-1: [n2, c2]
    eu-west-1: [n3, c3]
    sa-east-1: [n4, c4]
    ap-northeast-1: [n5, c5]
  rtt: aws-2020
  jitter: exponential(mean=100us)
disk: {sync: 100us}
workload: {clients: 5, server: nearest, rate: 50/s, arrival: poisson, keys: 501, conflicts: 25%,
  mix: {put: 100%}, timeout: 5s, patience: 0s, starts: 2s}
run: {duration: 10s, warmup: 4s}
expect: [safe, linearizable, live]
plots: [latency]
sweep:
  seeds: 1..10
  vary:
    protocol:
      EPaxos: {cluster.protocol: epaxos}
      Raft:
        cluster: {protocol: raft, nodes: 5, app: kv, leader: us-east-1,
          options: {election_timeout: 1s..2s, heartbeat: 200ms}}
    workload.conflicts: [0%, 2%, 10%, 25%, 50%, 75%, 100%]
  plots:
    - latency_p50 vs conflicts by protocol name=epaxos-conflicts xlabel="conflict rate" log=none
      and latency_p99 vs conflicts by protocol xlabel="conflict rate" log=none
    - fast_path vs conflicts where protocol=EPaxos name=epaxos-fast-path xlabel="conflict rate"
      ylabel="fast path"
