scenario: 1
name: abd-full-disk
shows: Disks fill up on one ABD node, then a minority, then all. A node that cannot write is down
  until its disk has space. No acknowledged put or delete is lost.
# A cluster counts as recovered after two of its longest timeouts, here 2 x 16 x 50ms. Scaled to
# this disk, they alone would exceed the limit below.
cluster: {protocol: abd, nodes: 5, app: kv, options: {retry: 25ms..50ms}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {write: "uniform(100us, 500us)", sync: "uniform(2ms, 20ms)"}
workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 10,
  mix: {get: 40%, put: 40%, delete: 20%}, timeout: 1s}
run: {duration: 20s, warmup: 2s, heal: 16s, seeds: 1..20}
faults:
  - {at: 4s, full_disk: random, for: 2s}
  - {at: 7s, full_disk: random_minority, for: 2s}
  - {at: 8s, crash: random_minority, for: 500ms}
  - {at: 11s, full_disk: all, for: 2s}
  - {at: 12s, crash: random, for: 300ms}
expect:
  - safe
  - linearizable
  - live
  - recovers: {within: 2s, after: heal}
plots: [latency, availability]
