scenario: 1
name: transactions
cluster: {protocol: twopc, nodes: 4, app: kv}
workload: {keys: 100, parts: 3, exact_parts: false, local_transactions: 90%, partitions: 4,
  patience: 70ms, shared_routing: false,
  connect: false}
run: {duration: 1s, warmup: 200ms}
