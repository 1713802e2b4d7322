scenario: 1
name: blockstore-erase-backlog
cluster:
  - {group: log, protocol: single, nodes: 1, app: none}
  - {group: names, protocol: namenode, "on": log, app: none}
  - {group: data, protocol: blockstore, nodes: 6, asks: [names], app: kv,
     options: {block_size: 1000, heartbeat: 10ms, report: 30s}}
workload: {clients: 4, arrival: poisson, rate: 1000/s, keys: 50000, mix: {put: 100%},
  operations: 1800, patience: "uniform(50ms, 100ms)", read_after_write: 0%, shared_routing: false,
  shuffle: false}
run: {duration: 8s, heal: 7s, warmup: 0s}
faults:
  - {at: 2s, leave: n3}
