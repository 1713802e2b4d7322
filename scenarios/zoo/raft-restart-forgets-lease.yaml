scenario: 1
name: zoo-raft-restart-forgets-lease
shows: A Raft follower extends the leader's lease, restarts and votes at once. Another leader is
  elected while the lease is valid.
cluster: {protocol: raft, nodes: 3, app: kv, options: {reads: lease, candidate_timeout: 10ms..20ms}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 2, rate: 20/s, arrival: poisson, keys: 4, mix: {get: 100%}, timeout: 400ms}
run: {duration: 2s, heal: 1800ms}
faults:
  - {at: 0s, crash: [n2, n3], for: 200ms}
  - {at: 800ms, cut: n1 <-> n2, for: 800ms}
  - {at: 1200ms, crash: n3, for: 10ms}
bugs: [raft.restart-forgets-lease]
expect:
  - violation: {of: leader-lease, within: 10}
  - violation: {of: lease-promise, within: 10}
  - linearizable
  - live
