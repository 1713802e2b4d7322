scenario: 1
name: raft-register-1-1
cluster:
  protocol: raft
  nodes: 3
  app: register
network:
  default:
    latency: 2ms
workload:
  clients: 0
run:
  duration: 500ms
  safety_only: true
faults:
  - {at: 0s, isolate: n2, clients: stay}
bugs: [raft.ignores-log]
expect:
  - violation: {of: leader-completeness, within: 1}
plots: [messages]
regression:
  finding: raft/leader-completeness/leader-missing-entry
  reproduces: 50%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
