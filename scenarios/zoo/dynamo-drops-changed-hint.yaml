# n1 receives no Put, so the other nodes stand in for it. Its HandoffAcks are slow, so new writes
# arrive between a handoff and its acknowledgement.
scenario: 1
name: zoo-dynamo-drops-changed-hint
shows: A Dynamo node deletes a hint after the acknowledgement of a handoff, although it stored a
  newer write in between. If only fallback nodes have that write, it is lost.
cluster: {protocol: dynamo, nodes: 3, app: kv, options: {n: 1, r: 1, w: 1}}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 10, timeout: 200ms, operations: 60,
  mix: {put: 100%}}
run: {duration: 4s, heal: 3s}
faults:
  - {at: 0s, drop: rest -> n1, type: Put, for: 2s}
  - {at: 0s, delay: n1 -> rest, by: 300ms, for: 2s}
bugs: [dynamo.drops-changed-hint]
expect:
  - violation: {of: hints-delivered, within: 3}
plots: []
