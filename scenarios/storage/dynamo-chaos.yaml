scenario: 1
name: dynamo-chaos
shows: Dynamo under random faults, with random quorums and repair mechanisms. The replicas converge
  and keep the writes that the options promise.
cluster: {protocol: dynamo, nodes: 5, app: kv}
network:
  default: {latency: "lognormal(p50=2ms, p99=20ms)", loss: 1%, duplicate: 1%, reorder: 2%}
disk: {sync: exponential(mean=2ms)}
workload: {clients: 6, rate: 60/s, arrival: poisson, keys: 12, timeout: 1s,
  mix: {get: 40%, put: 45%, delete: 15%}}
nemesis: [{every: exponential(mean=500ms)}]
run: {duration: 15s, heal: 13s, heal_mode: random, seeds: 1..20}
draw:
  cluster.nodes: [3, 5, 7]
  cluster.options.r: [1, 2]
  cluster.options.w: [1, 2, 3]
  cluster.options.conflicts: [last-write-wins, version-vectors]
  cluster.options.sloppy_quorum: [true, false]
  cluster.options.read_repair: [true, false]
expect: [safe, consistent, live]
