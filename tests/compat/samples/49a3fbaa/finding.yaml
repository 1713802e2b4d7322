# n1 committed entry 1 in term 1 (event 13 at 0.187 s), then n3 was elected leader of term 2 without
# entry 1 (event 28 at 0.371 s): a leader must hold every entry committed in earlier terms (Raft,
# Figure 3, Leader Completeness)
# Finding: raft/leader-completeness/leader-missing-entry
# From raft, seed 1, minimized from 766 to 28 events.
# needs: 1 partition fault
# story of term 2:
# | n2 entered #26, voted for n3 #26
# | n3 entered #24, voted for n3 #24, elected #28
# story of entry 1:
# | n1 appended (term 1) #7, synced #9, applied #13, committed #13
# | n2 appended (term 1) #10, synced #12, applied #16, committed #16
# | n3 appended (term 2) #28
# fault: partition n3 | n1 at 0.000 s (#1)
# steps that led to it (#event, input => effects; > marks the violation's facts):
# | #2    0.172 s n1 timer election => write 1: cell 0, 16 bytes; voted in term 1 for n1; sent
#           RequestVote to n2, n3 (lost); now role=candidate term=1
# | #4    0.176 s n2 received RequestVote term=1 last_index=0 last_term=0 from n1 #2 => write 2:
#           cell 0, 16 bytes; voted in term 1 for n1; sent RequestVoteReply to n1; now term=1
# | #7    0.180 s n1 received RequestVoteReply term=1 granted=yes from n2 #4 => write 2: appended
#           entry 1/1, no command; was elected, term 1; sent AppendEntries to n2, n3 (lost); now
#           role=leader leader=n1
# | #10   0.183 s n2 received AppendEntries term=1 prev_index=0 prev_term=0 commit=0 +1 [1/1] from
#           n1 #7 => write 3: appended entry 1/1, no command; sent AppendEntriesReply to n1; now
#           leader=n1
# > #13   0.187 s n1 received AppendEntriesReply term=1 success=yes match=1 refused=0
#           conflict_term=0 conflict_index=0 from n2 #10 => applied entry 1, no command; matched
#           follower n2 up to 1, term 1; committed up to 1, term 1
# | #16   0.233 s n2 received AppendEntries term=1 prev_index=1 prev_term=1 commit=1 from n1 #15 =>
#           applied entry 1, no command; committed up to 1, term 1; sent AppendEntriesReply to n1
# | #17   0.236 s n1 received AppendEntriesReply term=1 success=yes match=1 refused=0
#           conflict_term=0 conflict_index=0 from n2 #16 => no immediate effect
# | #24   0.363 s n3 timer election => write 2: cell 0, 16 bytes; voted in term 2 for n3; sent
#           RequestVote to n1 (lost), n2; now term=2
# | #26   0.367 s n2 received RequestVote term=2 last_index=0 last_term=0 from n3 #24 => write 5:
#           cell 0, 16 bytes; voted in term 2 for n3; sent RequestVoteReply to n3; now term=2
#           leader=none
# > #28   0.371 s n3 received RequestVoteReply term=2 granted=yes from n2 #26 => write 3: appended
#           entry 1/2, no command; was elected, term 2; matched follower n1 up to 0, term 2; matched
#           follower n2 up to 0, term 2; sent AppendEntries to n1 (lost), n2; now role=leader
#           leader=n3
scenario: 1
name: raft-register-1
cluster:
  protocol: raft
  nodes: 3
  voters: 3
  app: register
  options:
    election_timeout: 150ms..300ms # default
    heartbeat: 50ms # default
    batch: 64 # default
    pipeline: 8 # default
    early_acks: false # default
    sessions: 1000 # default
    snapshot: 0 # default
    snapshot_chunk: 1024 # default
    reads: log # default
    follower_reads: false # default
    lease_drift_ppm: 100K # default
    pre_vote: false # default
    sticky_leader: false # default
    check_quorum: true # default
    transfer: false # default
    membership: fixed # default
    candidate_timeout: 0s # default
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
  nearby_runs: 2512
  reproduces: 40%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
