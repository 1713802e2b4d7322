scenario: 1
name: ranges
cluster: {protocol: raft, nodes: 3, app: kv}
network:
  regions: {us-east-1: [n1..n2, c1..c100], us-west-2: [n3, c101..c200]}
  rtt: aws-2020
  links: [{from: c1..c2, to: n1..n3, latency: 5ms}]
per_node: {n2..n3: {disk: {sync: 2ms}}}
workload: {clients: 200, rate: 100/s, arrival: poisson, server: {n1: [c1..c150]}}
faults:
  - {at: 500ms, partition: [[n1..n2, c1..c100], [n3, c101..c200]], for: 100ms}
  - {at: 700ms, cut: n1..n2 -> c5..c90 + n3, for: 100ms}
run: {duration: 1s}
