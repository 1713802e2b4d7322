scenario: 1
name: raft-register-1-13
cluster:
  protocol: raft
  nodes: 3
  voters: 3
  app: register
network:
  default:
    latency: 3ms
workload:
  clients: 1
  keys: 1
  script:
    - {at: 220ms, client: c1, asks: n3, to: write k0}
run:
  duration: 570ms
  safety_only: true
  probe_keys: 0
  seeds: 13
faults:
  - {at: 200ms, partition: [n2, n3]}
overrides:
  - {choice: latency, of: AppendEntries, from: n2, to: n3, nth: 1, is: 2ms}
  - {choice: timer, of: election, from: n3, nth: 3, is: 151ms}
bugs: [raft.ignores-log]
expect:
  - violation: {of: leader-completeness, within: 1}
plots: []
regression:
  finding: raft/leader-completeness/leader-missing-entry
  release: 1.10.0
  reproduces: 66.66%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
