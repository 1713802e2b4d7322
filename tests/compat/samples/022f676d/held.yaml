scenario: 1
name: held
cluster: {protocol: raft, nodes: 3, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 2, rate: 10/s, arrival: poisson, keys: 1, timeout: 500ms}
run: {duration: 2s, heal: 1500ms, seeds: 1..2}
expect: [safe, baseline]
plots: []
