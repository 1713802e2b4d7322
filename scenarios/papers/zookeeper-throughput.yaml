# P. Hunt et al., "ZooKeeper: Wait-free coordination for Internet-scale systems" (USENIX ATC 2010),
# Table 1. Three costs are fitted: `clients` to the reads of 5 servers, and `PROPOSAL` and `REQUEST`
# (a forwarded write) to the writes of 3 and 13. The network, disk and clients are assumed.
scenario: 1
name: zookeeper-throughput
shows: More servers serve more reads but fewer writes, because every write passes the leader.
cluster: {protocol: zab, nodes: 3, app: kv}
network: {mode: connections, default: {latency: "uniform(80us, 120us)"}}
process:
  nic_bandwidth: 125MB/s
  messages:
    clients: {service: 15.1us, send: 15.1us}
    PROPOSAL: {send: 7.7us}
    REQUEST: {service: 33us}
disk: {sync: 540us}
workload: {clients: 250, think: 0s, keys: 20000, value_size: 1KB, patience: 0s, starts: 200ms,
  random_server: true}
run: {duration: 1200ms, warmup: 400ms}
expect: [safe, live]
plots: []
sweep:
  seeds: 1..3
  vary:
    cluster.nodes: [3, 5, 7, 9, 13]
    requests:
      reads: {workload.mix: {get: 100%}, workload.value_size: 8B, run.duration: 300ms,
        run.warmup: 250ms}
      writes: {workload.mix: {put: 100%}}
  plots:
    - throughput vs nodes by requests log=y name=zookeeper-throughput
      reference=zookeeper-throughput.csv credit="Hunt et al. 2010"
