scenario: 1
name: zoo-37-overlaps-changes
shows: An isolated Raft leader removes a second voter before the first removal is committed. Its
  quorum no longer intersects that of the other nodes.
cluster: {protocol: raft, nodes: 5, app: kv, options: {membership: single}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 4, rate: 50/s, arrival: poisson, keys: 4, mix: {get: 40%, put: 60%},
  timeout: 500ms}
run: {duration: 2s, heal: 1800ms}
faults:
  - {at: 1s, isolate: leader, for: 700ms}
  - {at: 1s, dismiss: [follower, follower]}
bugs: [raft.overlaps-changes]
expect:
  - violation: {of: configuration-overlap, within: 3}
  - violation: {of: reconfiguration-guards, within: 3}
  - linearizable
  - live
