# expect: 7:37: type: "AppendEntry" is not a message type in this cluster; accepted: RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply, KeepAlive, request, answer, redirect, refusal; did you mean "AppendEntries"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, drop: n1 -> all, type: AppendEntry}
