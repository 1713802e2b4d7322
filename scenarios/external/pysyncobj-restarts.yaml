scenario: 1
name: pysyncobj-restarts
shows: PySyncObj 0.3.11 does not store its term. Random isolations and power cuts make it replace a
  committed entry.
cluster: {exec: build/external/pysyncobj, nodes: 3, app: kv}
network: {mode: connections, default: {latency: "uniform(1ms, 5ms)"}}
workload: {clients: 3, rate: 20/s, arrival: poisson, keys: 2, timeout: 1s,
  mix: {get: 20%, put: 20%, delete: 20%, append: 20%, cas: 20%}}
run: {duration: 8s, seeds: 1..10}
nemesis:
  - {every: exponential(mean=700ms), for: "uniform(300ms, 1500ms)", choose: {isolate: 1}}
  - {every: exponential(mean=2s), for: "uniform(50ms, 200ms)", choose: {power_cut: 1}}
expect:
  - violation: {of: state-machine-safety, within: 10}
