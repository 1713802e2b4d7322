scenario: 1
name: regions
cluster: {protocol: raft, nodes: 3, app: kv}
network:
  regions: {east: [n1, n2, c1, c2], west: [n3, c3, c4]}
  rtt: {east: {east: 1ms, west: 30ms}, west: {west: 1ms}}
workload: {clients: 4, rate: 50/s, arrival: poisson, keys: 100, timeout: 2s}
run: {duration: 2s, warmup: 500ms, seeds: 1..2}
plots: []
expect: [safe, baseline: {within: 0%}]
