scenario: 1
name: shards
shows: Two-phase commit over Raft, in which any replica of the coordinator can take over.
cluster:
  - {group: log-a, protocol: raft, nodes: 3, app: none}
  - {group: a, protocol: shards, on: log-a, app: kv}
  - {group: log-b, protocol: raft, nodes: 3, app: none}
  - {group: b, protocol: shards, on: log-b, app: kv}
  - {group: log-c, protocol: raft, nodes: 3, app: none}
  - {group: c, protocol: shards, on: log-c, app: kv}
  - {group: log-d, protocol: raft, nodes: 3, app: none}
  - {group: d, protocol: shards, on: log-d, servers: 1, app: kv}
network:
  default: {latency: "uniform(100us, 500us)"}
disk: {sync: exponential(mean=20ms)}
workload: {clients: 100, rate: 50/s, arrival: poisson, keys: 1000, parts: 4, exact_parts: false,
  mix: {put: 100%}, timeout: 1s}
# A participant in doubt asks again after each timeout. Scaled to this disk, that wait would exceed
# the short downtimes, and so would a back-off.
run: {duration: 1000s, seeds: 1, fit: none}
nemesis:
  - {every: exponential(mean=2s), target: n24, choose: {crash: 1}, for: "lognormal(p50=1s, p99=20s)",
    swarm: false, weather: steady}
expect: [safe, linearizable, live]
plots: []
