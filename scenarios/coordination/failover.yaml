scenario: 1
name: coordination-failover
shows: Failover time of ZAB, Raft and Multi-Paxos against the fsync latency, on the same seeds. All
  three have a heartbeat of 50ms and a mean timeout of 225ms.
cluster: {protocol: zab, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 3ms)"}
disk: {sync: 1ms}
workload: {clients: 4, rate: 100/s, arrival: poisson, mix: {put: 100%}, timeout: 2s}
run: {duration: 5s, warmup: 1500ms, heal: 4s, fit: none}  # Every disk gets the same timeouts.
faults:
  - {at: "uniform(2s, 2050ms)", pause: leader}
expect: [safe, consistent, live]
plots: [leaders]
sweep:
  seeds: 1..100
  vary:
    cluster:
      ZAB: {protocol: zab, nodes: 5, app: kv}
      Raft: {protocol: raft, nodes: 5, app: kv}
      Multi-Paxos: {protocol: multipaxos, nodes: 5, app: kv}
    disk.sync: [1ms, 5ms, 10ms, 20ms, 40ms]
  plots:
    - failover vs sync by cluster name=coordination-failover stat=mean log=none
      xlabel="fsync latency"
