scenario: 1
name: study
cluster: {protocol: twopc, nodes: 3, app: bank}
workload: {clients: 2, rate: 10/s, arrival: poisson, keys: 4, timeout: 500ms}
run: {duration: 1s, seeds: 1..2}
plots: []
sweep:
  vary:
    disk.sync: [1ms, 2ms]
  plots: [latency_p50 vs sync]
