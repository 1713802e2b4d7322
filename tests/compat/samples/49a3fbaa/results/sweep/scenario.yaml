# Written by ordeal sweep, which may replace this file.
# Build: 880dd4b17e05c200
scenario: 1
name: study
cluster: {protocol: twopc, nodes: 3, app: bank}
workload: {clients: 2, rate: 10/s, arrival: poisson, keys: 4, timeout: 500ms}
run: {duration: 1s, seeds: 1..2}
plots: []
sweep:
  seeds: 1..2
  vary:
    disk.sync: [1ms, 2ms]
  plots:
    - latency_p50 vs sync
    - throughput vs time by sync
