# expect: 8:24: "AppendEntry" is not a known message type; accepted: RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply, KeepAlive, request, answer, redirect, refusal, proposal; did you mean "AppendEntries"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 3, app: kv}
workload: {clients: 2}
run: {duration: 3s}
overrides:
  - {choice: loss, of: AppendEntry, from: n1, to: n2}
