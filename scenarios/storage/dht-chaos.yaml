scenario: 1
name: dht-chaos
shows: A hash table under random faults, while its groups join and leave.
cluster:
  - {group: config-log, protocol: raft, nodes: 3, app: none, options: {snapshot: 50}}
  - {group: config, protocol: dht, "on": config-log, app: kv, options: {slots: 16}}
  - {group: a-log, protocol: raft, nodes: 3, app: none, options: {snapshot: 50}}
  - {group: a, protocol: dht, "on": a-log, app: kv}
  - {group: b-log, protocol: raft, nodes: 3, app: none, options: {snapshot: 50}}
  - {group: b, protocol: dht, "on": b-log, app: kv}
  - {group: c-log, protocol: multipaxos, nodes: 3, app: none}
  - {group: c, protocol: dht, "on": c-log, app: kv}
network:
  default: {latency: "lognormal(p50=2ms, p99=20ms)", loss: 1%, duplicate: 1%, reorder: 2%}
disk: {sync: exponential(mean=2ms)}
workload: {clients: 6, rate: 120/s, arrival: poisson, keys: 20, timeout: 2s,
  voters_change: exponential(mean=300ms)}
nemesis: [{every: exponential(mean=500ms)}]
run: {duration: 8s, heal: 6s, heal_mode: random, seeds: 1..10}
expect: [safe, linearizable, live]
