scenario: 1
name: commit-availability
shows: Availability against repair time for 2PC, Paxos Commit and 2PC over replicated shards. Each
  system has three partitions, and every machine fails independently.
cluster: {protocol: twopc, nodes: 3, app: bank}
network:
  default: {latency: "uniform(1ms, 3ms)"}
disk: {sync: 1ms}
workload: {clients: 8, arrival: poisson, rate: 10/s, keys: 60, timeout: 1s, mix: {transfer: 100%}}
run: {duration: 60s, warmup: 1s}
failures: {mtbf: exponential(mean=100s), mttr: 1s}
expect: [safe, linearizable, live]
plots: []
sweep:
  seeds: 1..100
  vary:
    cluster:
      2PC: {protocol: twopc, nodes: 3, app: bank}
      Paxos Commit: {protocol: paxoscommit, nodes: 3, app: bank}
      2PC over shards:
        - {group: log-a, protocol: raft, nodes: 3, app: none}
        - {group: a, protocol: shards, "on": log-a, app: bank}
        - {group: log-b, protocol: raft, nodes: 3, app: none}
        - {group: b, protocol: shards, "on": log-b, app: bank}
        - {group: log-c, protocol: raft, nodes: 3, app: none}
        - {group: c, protocol: shards, "on": log-c, app: bank}
    failures.mttr: [500ms, 1s, 2s, 4s, 8s]
  plots:
    - availability vs mttr by cluster name=commit-availability stat=mean log=x xlabel="repair time"
