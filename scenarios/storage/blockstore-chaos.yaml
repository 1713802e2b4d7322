scenario: 1
name: blockstore-chaos
shows: A block store with RS(3,2) under random faults, corrupt disks and corrupt messages, while
  data nodes are decommissioned and return.
cluster:
  - {group: log, protocol: raft, nodes: 3, app: none, options: {snapshot: 50}}
  - {group: names, protocol: namenode, "on": log, app: none}
  - {group: data, protocol: blockstore, nodes: 8, asks: [names], app: kv,
     options: {k: 3, m: 2, dead_after: 400ms, report: 500ms, scrub: 1s}}
network:
  default: {latency: "lognormal(p50=2ms, p99=20ms)", loss: 1%, duplicate: 1%, reorder: 2%}
disk: {sync: exponential(mean=2ms)}
workload: {clients: 6, rate: 120/s, arrival: poisson, keys: 20, timeout: 2s,
  voters_change: exponential(mean=500ms)}
nemesis: [{every: exponential(mean=400ms)}]
run: {duration: 8s, heal: 6s, heal_mode: random, seeds: 1..10}
expect: [safe, linearizable, live]
