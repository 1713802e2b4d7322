scenario: 1
name: dynamo-purge-backlog
cluster: {protocol: dynamo, nodes: 3, app: kv, options: {tombstone_grace: 2s}}
workload: {clients: 8, arrival: poisson, rate: 3000/s, keys: 5000, mix: {delete: 100%},
  operations: 2000, patience: "uniform(50ms, 100ms)", read_after_write: 0%, shared_routing: false,
  shuffle: false}
run: {duration: 5s, warmup: 0s}
