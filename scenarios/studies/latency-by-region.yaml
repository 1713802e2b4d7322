# The round-trip times are measurements between AWS regions; see sim/docs/cost-model.md. The jitter
# and the fsync latency are assumptions.
scenario: 1
name: latency-by-region
shows: The median write latency of the clients in each of five regions. Raft and Flexible Paxos have
  their leader in us-east-1, and EPaxos commits at the nearest node. With 65,536 keys, writes rarely
  conflict.
cluster:
  protocol: raft
  nodes: 5
  app: kv
  leader: us-east-1
  options: {election_timeout: 1s..2s, heartbeat: 200ms}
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
workload: {clients: 5, server: nearest, rate: 25/s, arrival: poisson, keys: 65536, mix: {put: 100%},
  timeout: 2s, starts: 2s}
run: {duration: 10s, warmup: 4s}
expect: [safe, linearizable, live]
plots: [latency]
sweep:
  seeds: 1..10
  vary:
    protocol:
      Raft: {cluster.protocol: raft}
      Flexible Paxos: {cluster.protocol: multipaxos, cluster.quorums: "sizes(4, 2)"}
      EPaxos: {cluster: {protocol: epaxos, nodes: 5, app: kv, options: {recovery_timeout: 1s..2s}}}
  plots:
    - bars latency_p50 vs region by protocol name=latency-by-region xlabel="client region"
