scenario: 1
name: latency-throughput
shows: Latency against throughput for Raft and Multi-Paxos, with and without batching. Both pay the
  same costs for messages, bytes and disk writes.
cluster: {protocol: raft, nodes: 3, app: kv}
network:
  mode: connections  # Ordered delivery, as with TCP. Raft rejects entries that arrive out of order.
  default: {latency: "uniform(200us, 300us)", bandwidth: 125MB/s}
process: {service: 20us, bandwidth: 1GB/s}
disk: {sync: 500us, bandwidth: 500MB/s}
workload: {clients: 8, think: 0s, keys: 10000, mix: {put: 100%}, value_size: 1KB, starts: 400ms}
run: {duration: 700ms, warmup: 500ms}
expect: [safe, linearizable, live]
plots: []
sweep:
  seeds: 1..6
  vary:
    system:
      Raft: {cluster.protocol: raft}
      Multi-Paxos:
        cluster.protocol: multipaxos
        cluster.options: {window: 4096, snapshot: 0}
      Multi-Paxos unbatched:
        cluster.protocol: multipaxos
        cluster.options: {batch: 0, window: 4096, snapshot: 0}
    workload.clients: [1, 4, 8, 16, 32, 64, 128, 256, 512]
  plots:
    - latency_p50 vs throughput by system name=latency-throughput log=y
