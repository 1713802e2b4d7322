# 90% of decisions and 50% of pre-commits are dropped.
scenario: 1
name: zoo-e3pc-decides-by-minority
shows: An E3PC coordinator commits after one pre-commit acknowledgement. A majority is still
  uncertain and aborts.
cluster: {protocol: e3pc, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: exponential(mean=1ms)}
workload: {clients: 16, rate: 300/s, arrival: poisson, keys: 100, parts: 4,
  mix: {get: 10%, put: 90%}, timeout: 1s}
run: {duration: 3s, heal: 2s}
faults:
  - {at: 500ms, drop: all -> all, type: PreCommit, share: 50%, for: 1500ms}
  - {at: 500ms, drop: all -> all, type: Decision, share: 90%, for: 1500ms}
bugs: [e3pc.decides-by-minority]
expect:
  - violation: {of: one-decision, within: 10}
  - violation: {of: ballot-guards, within: 10}
  - linearizable
  - live
plots: [latency]
