scenario: 1
name: zoo-twopc-sheds-forever
shows: A 2PC node is overloaded once, and then rejects every request as busy, although its backlog has
  drained.
cluster: {protocol: twopc, nodes: 2, app: kv}
process: {service: 2ms}
workload: {clients: 4, rate: 400/s, arrival: poisson, keys: 1000, parts: 2}
run: {duration: 1s}
bugs: [twopc.sheds-forever]
expect:
  - violation: {of: liveness, within: 1}
  - linearizable
plots: []
