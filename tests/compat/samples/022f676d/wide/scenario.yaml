# Written by ordeal sweep, which may replace this file.
# Build: f9bcfc29809a8b66
scenario: 1
name: study
cluster: {protocol: twopc, nodes: 3, app: bank}
workload: {clients: 2, rate: 10/s, arrival: poisson, keys: 4, timeout: 500ms}
run: {duration: 1s, seeds: 1..2}
plots: []
sweep:
  seeds: 1..4
  vary:
    disk.sync: [1ms, 2ms]
    cluster.protocol: [twopc, paxoscommit]
  plots:
    - latency_p50 vs sync by protocol reference=wide.csv name=inferred
    - latency_p50 vs sync by protocol reference=named.csv layout=wide name=declared
