scenario: 1
name: raft-register-1-2
cluster:
  protocol: raft
  nodes: 3
  voters: 3
  app: register
network:
  default:
    latency: 3ms
workload:
  clients: 0
run:
  duration: 479ms
  safety_only: true
  seeds: 2
faults:
  - {at: 0s, partition: [n3, n1]}
bugs: [raft.ignores-log]
expect:
  - violation: {of: leader-completeness, within: 1}
plots: []
regression:
  finding: raft/leader-completeness/leader-missing-entry
  reproduces: 40%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
