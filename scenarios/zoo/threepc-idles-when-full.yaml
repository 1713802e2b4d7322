# One node crashes under a load that keeps the job tables of the others full.
scenario: 1
name: zoo-threepc-idles-when-full
shows: A 3PC participant with a full job table is elected coordinator and does nothing. The live
  participants take each other for dead and decide differently.
cluster: {protocol: threepc, nodes: 3, app: kv, options: {capacity: 64}}
workload: {clients: 256, rate: 2000/s, arrival: poisson, keys: 70, parts: 4,
  mix: {put: 90%, get: 10%}, timeout: 200ms, exact_parts: false}
run: {duration: 700ms, warmup: 0s}
faults:
  - {at: 100ms, crash: n3}
bugs: [threepc.idles-when-full]
expect:
  - violation: {of: one-decision, within: 300}
  - linearizable
  - live
