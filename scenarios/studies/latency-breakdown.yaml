# The costs are assumptions for three zones of one region, with network-attached disks.
scenario: 1
name: latency-breakdown
shows: The parts of a write's latency as the load rises. The network's part stays the same, and
  writes wait longer for the disk and the CPU.
cluster: {protocol: raft, nodes: 3, app: kv}
network:
  mode: connections
  default: {latency: "uniform(400us, 600us)"}
process: {service: 100us}
disk: {sync: 2ms}
workload: {clients: 64, arrival: poisson, rate: 50/s, keys: 65536, mix: {put: 100%}, starts: 400ms}
run: {duration: 1600ms, warmup: 600ms}
expect: [safe, linearizable, live]
plots: []
sweep:
  seeds: 1..6
  vary:
    protocol:
      Raft: {cluster.protocol: raft}
      Multi-Paxos: {cluster.protocol: multipaxos}
      EPaxos: {cluster.protocol: epaxos}
    workload.rate: [50/s, 500/s, 2000/s]
  plots:
    - stack path_latency vs rate by protocol name=latency-breakdown
