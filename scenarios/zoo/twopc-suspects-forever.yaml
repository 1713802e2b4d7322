scenario: 1
name: zoo-twopc-suspects-forever
shows: 2PC nodes suspect each other during a partition, and still do after they respond again. They
  refuse every transaction that needs another node.
cluster: {protocol: twopc, nodes: 2, app: kv}
workload: {clients: 4, rate: 50/s, arrival: poisson, keys: 100, parts: 2}
run: {duration: 3s}
faults:
  - {at: 100ms, partition: [[n1], [n2]], for: 2s}
bugs: [twopc.suspects-forever]
expect:
  - violation: {of: usefulness, within: 1}
  - linearizable
plots: []
