scenario: 1
name: heal
cluster: {protocol: raft, nodes: 3, app: kv}
workload: {clients: 4, rate: 50/s, arrival: poisson, keys: 100, timeout: 2s}
faults: [{at: 1500ms, crash: [n1, n2]}]
draw: {disk.sync: [1ms, 2ms]}
run: {duration: 2s, warmup: 500ms, seeds: 1..2}
plots: []
expect: [safe, baseline: {within: 0%}]
