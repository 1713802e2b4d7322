scenario: 1
name: fsyncs
cluster: {protocol: raft, nodes: 3, app: kv}
disk: {sync: 'uniform(1ms, 40ms)', concurrent_syncs: 4}
workload: {clients: 4, rate: 50/s, arrival: poisson, keys: 100, timeout: 2s}
run: {duration: 2s, warmup: 500ms, seeds: 1..2}
plots: []
expect: [safe, baseline: {within: 0%}]
