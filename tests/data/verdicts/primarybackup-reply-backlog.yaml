scenario: 1
name: primarybackup-reply-backlog
cluster:
  - {group: views, protocol: raft, nodes: 1, app: views}
  - {group: store, protocol: primarybackup, nodes: 2, asks: [views], app: register,
    options: {failure_timeout: 2s, window: 4096}}
workload: {clients: 8, arrival: poisson, rate: 2000/s, keys: 1000, mix: {write: 100%},
  timeout: 10s, patience: 0s, starts: 3s, read_after_write: 0%, shared_routing: false,
  shuffle: false}
run: {duration: 5s, warmup: 0s}
faults:
  - {at: 3500ms, slow_disk: n2, times: 600x, for: 1s}
