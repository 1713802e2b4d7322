scenario: 1
name: zoo-twopc-evicts-prepared
shows: A 2PC node with a full table aborts a prepared transaction to make room, although all
  participants have voted for it.
cluster: {protocol: twopc, nodes: 3, app: kv, options: {capacity: 2}}
workload: {clients: 8, rate: 300/s, arrival: poisson, keys: 100, parts: 2, mix: {put: 100%}}
run: {duration: 500ms}
bugs: [twopc.evicts-prepared]
expect:
  - violation: {of: unanimity, within: 1}
  - linearizable
  - live
plots: []
