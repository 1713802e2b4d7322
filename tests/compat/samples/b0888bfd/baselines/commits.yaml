scenario: 1
name: commits
cluster: {protocol: twopc, nodes: 3, app: kv}
workload: {clients: 1, rate: 20/s, arrival: constant, keys: 1000}
run: {duration: 2s, warmup: 500ms, seeds: 1..2}
plots: []
expect: [safe, baseline: {within: 0%}]
