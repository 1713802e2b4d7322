scenario: 1
name: queues
cluster: {protocol: zab, nodes: 3, app: kv}
network: {default: {latency: 'uniform(1ms, 3ms)'}}
disk: {sync: 2ms}
workload: {clients: 24, arrival: closed, keys: 200}
run: {duration: 700ms, warmup: 500ms, seeds: 1..2}
plots: []
expect: [safe, baseline: {within: 0%}]
