# n1 replicates entries only to n2. A new leader overwrites them, and then n1 leads again.
scenario: 1
name: zoo-raft-keeps-match-index
shows: A re-elected Raft leader keeps a follower's matchIndex from its earlier term. It never
  resends the entries up to that index, so the follower cannot catch up.
cluster: {protocol: raft, nodes: 5, app: kv, options: {transfer: true}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 4, mix: {get: 40%, put: 60%},
  timeout: 200ms}
run: {duration: 4s, heal: 2500ms}
faults:
  - {at: 0s, drop: n2 + n3 + n4 + n5 -> all, type: RequestVote, for: 800ms}  # n1 wins
  - {at: 800ms, partition: [[n1, n2, clients], rest], for: 600ms}
  - {at: 1500ms, crash: n2, for: 800ms}
  - {at: 2s, transfer: n1}
bugs: [raft.keeps-match-index]
expect:
  - violation: {of: convergence, within: 10}
  - violation: {of: follower-match, within: 10}
  - linearizable
  - live
