scenario: 1
name: restarts
cluster: {protocol: twopc, nodes: 3, app: kv}
network: {default: {latency: 'uniform(1ms, 3ms)', loss: 2%}}
disk: {sync: 'uniform(1ms, 5ms)'}
workload: {clients: 6, timeout: 1s, arrival: closed, keys: 8}
run: {duration: 2500ms, warmup: 1s, seeds: 1..3}
plots: []
expect: [safe, baseline: {within: 5%}]
