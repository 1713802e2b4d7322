scenario: 1
name: transactions
cluster: {protocol: twopc, nodes: 4, app: kv}
workload: {keys: 100, parts: 3, exact_parts: true, local_transactions: 90%, partitions: 4,
  patience: auto, shared_routing: true,
  connect: false}
run: {duration: 1s, warmup: 200ms}
