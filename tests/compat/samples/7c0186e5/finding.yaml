# n1 committed entry 1 in term 1 (event 12 at 0.285 s), then n2 was elected leader of term 2 without
# entry 1 (event 31 at 0.509 s): a leader must hold every entry committed in earlier terms (Raft,
# Figure 3, Leader Completeness)
# Finding: raft/leader-completeness/leader-missing-entry
# From raft, seed 1, minimized from 1183 to 31 events.
# needs: 1 isolate fault
# story of term 2:
# | n1 entered #27, voted for n2 #27
# | n2 entered #25, voted for n2 #25, elected #31
# | n3 entered #28, voted for n2 #28
# story of entry 1:
# | n1 appended (term 1) #8, synced #9, applied #12, committed #12
# | n2 appended (term 2) #31
# | n3 appended (term 1) #10, synced #11, applied #14, committed #14
# steps that led to it (#event, input => effects; > marks the violation's facts):
# | #1    0.000 s -- fault begins: isolate clients stay n2
# | #6    0.277 s n3 received RequestVote term=1 last_index=0 last_term=0 from n1 #4 => write 2:
#           cell 0, 16 bytes; voted in term 1 for n1; sent RequestVoteReply to n1; now term=1
# | #8    0.280 s n1 received RequestVoteReply term=1 granted=yes from n3 #6 => write 2: appended
#           entry 1/1, no command; was elected, term 1; sent AppendEntries to n2 (lost), n3; now
#           role=leader leader=n1
# | #10   0.282 s n3 received AppendEntries term=1 prev_index=0 prev_term=0 commit=0 +1 [1/1] from
#           n1 #8 => write 3: appended entry 1/1, no command; sent AppendEntriesReply to n1; now
#           leader=n1
# > #12   0.285 s n1 received AppendEntriesReply term=1 success=yes match=1 refused=0
#           conflict_term=0 conflict_index=0 from n3 #10 => applied entry 1, no command; matched
#           follower n3 up to 1, term 1; committed up to 1, term 1
# | #14   0.332 s n3 received AppendEntries term=1 prev_index=1 prev_term=1 commit=1 from n1 #13 =>
#           applied entry 1, no command; committed up to 1, term 1; sent AppendEntriesReply term=1
#           success=yes match=1 refused=0 conflict_term=0 conflict_index=0 to n1
# | #24   0.484 s n1 received AppendEntriesReply term=1 success=yes match=1 refused=0
#           conflict_term=0 conflict_index=0 from n3 #23 => no immediate effect
# | #24   0.500 s -- heal: all
# | #25   0.503 s n2 timer election => write 2: cell 0, 16 bytes; voted in term 2 for n2; sent
#           RequestVote to n1, n3; now term=2
# | #27   0.506 s n1 received RequestVote term=2 last_index=0 last_term=0 from n2 #25 => write 4:
#           cell 0, 16 bytes; stepped down, term 1; voted in term 2 for n2; sent RequestVoteReply to
#           n2; now role=follower term=2 leader=none
# | #28   0.506 s n3 received RequestVote term=2 last_index=0 last_term=0 from n2 #25 => write 5:
#           cell 0, 16 bytes; voted in term 2 for n2; sent RequestVoteReply term=2 granted=yes to
#           n2; now term=2 leader=none
# > #31   0.509 s n2 received RequestVoteReply term=2 granted=yes from n1 #27 => write 3: appended
#           entry 1/2, no command; was elected, term 2; matched follower n1 up to 0, term 2; matched
#           follower n3 up to 0, term 2; sent AppendEntries to n1, n3; now role=leader leader=n2
scenario: 1
name: raft-register-1
cluster:
  protocol: raft
  nodes: 3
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
plots: []
regression:
  finding: raft/leader-completeness/leader-missing-entry
  nearby_runs: 2463
  reproduces: 50%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
