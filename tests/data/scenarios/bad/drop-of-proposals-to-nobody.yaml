# expect: 6:33: type: "proposal" is not a message type in this cluster; accepted: RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply, KeepAlive, request, answer, redirect, refusal
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 3, app: kv}
run: {duration: 10s}
faults: [{drop: n1 -> n2, type: proposal, at: 1s}]
