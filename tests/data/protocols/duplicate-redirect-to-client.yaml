scenario: 1
name: duplicate-redirect-to-client
shows: The link from a store without sessions to its client duplicates messages.
cluster: {protocol: single, nodes: 1, app: register}
network:
  links: [{from: n1, to: c1, latency: "uniform(1ms, 80ms)", duplicate: 100%}]
disk: {sync: 100ms}
workload: {clients: 1, keys: 1, mix: {read: 20%, write: 80%}, patience: "uniform(50ms, 100ms)",
  read_after_write: 0%, shared_routing: false}
run: {duration: 1s, seeds: 1..30, warmup: 0s, fit: none}
