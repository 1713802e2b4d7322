# Writes queue at the leader for longer than sync_timeout, and collide in a follower's table.
scenario: 1
name: zab-slow-forward
cluster: {protocol: zab, nodes: 3, app: register, options: {window: 16, batch: 1, staggered: false}}
network: {default: {latency: 25ms}}
workload:
  clients: 200
  starts: 2s
  think: 0s
  operations: 600
  keys: 200
  mix: {write: 100%}
  random_server: true
  timeout: 10s
  patience: 10s
  read_after_write: 0%
run: {duration: 20s, strict: true, warmup: 0s}
