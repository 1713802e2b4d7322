scenario: 1
name: retry-storm
shows: A metastable failure. The leader is slow for one second, and clients retry at a constant
  interval. Their retries keep the leader overloaded after the fault has ended.
cluster: {protocol: raft, nodes: 3, app: kv}
network: {mode: connections, default: {latency: 500us}}
process: {service: 1ms}
workload:
  clients: 10
  arrival: poisson
  rate: 150/s
  keys: 1000
  mix: {get: 50%, put: 50%}
  starts: 500ms
  timeout: 1s
  patience: uniform(80ms, 120ms)
  patience_max: 1x
run: {duration: 15s, delay_after_heal: 10ms, waive: [request-unanswered]}
faults:
  - {at: 3s, slow_cpu: leader, times: 10x, for: 1s}
expect: [safe, linearizable, live]
plots: [load]
sweep:
  seeds: 1..6
  set: {run.warmup: 10s}
  vary:
    retries:
      constant: {workload.patience_max: 1x}
      back-off: {workload.patience_max: 16x}
    workload.rate: [50/s, 75/s, 100/s, 125/s, 150/s, 175/s, 200/s, 225/s, 250/s]
  plots:
    - throughput vs rate by retries stat=mean name=retry-storm-threshold xlabel="offered load"
      ylabel=goodput
