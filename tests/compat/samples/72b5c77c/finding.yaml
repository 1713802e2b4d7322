# n1 committed entry 1 in term 1 (event 12 at 0.285 s), then n2 was elected leader of term 2 without
# entry 1 (event 31 at 0.509 s): a leader must hold every entry committed in earlier terms (Raft,
# Figure 3, Leader Completeness)
# Finding: raft/leader-completeness/leader-missing-entry
# From raft, seed 1, minimized from 1183 to 31 events.
# needs: 1 isolate fault
#    0.000000       1  ## fault begins: isolate clients stay n2
#    0.274860       4  n1         timer election
#    0.277860       6  n1  -> n3  RequestVote        term=1 last_index=0 last_term=0
#    0.280860       8  n3  -> n1  RequestVoteReply   term=1 granted=yes
#    0.280860       8  n1            was elected, term 1
#    0.282860      10  n1  -> n3  AppendEntries      term=1 prev_index=0 prev_term=0 commit=0 +1 ...
#    0.285860      12  n3  -> n1  AppendEntriesReply term=1 success=yes match=1 refused=0 conflic...
#    0.285860      12  n1            matched follower n3 up to 1, term 1
#    0.285860      12  n1            committed up to 1, term 1
#    0.334860      15  n3  -> n1  AppendEntriesReply term=1 success=yes match=1 refused=0 conflic...
#    0.500000      24  ## heal: all
#    0.500000      24  ## fault ends: isolate clients stay n2
#    0.503081      25  n2         timer election
#    0.506081      27  n2  -> n1  RequestVote        term=2 last_index=0 last_term=0
#    0.509081      31  n1  -> n2  RequestVoteReply   term=2 granted=yes
#    0.509081      31  n2            was elected, term 2
#    0.509081      31  ## leader-completeness is violated: n1 committed entry 1 in term 1 (event ...
#    0.509081      31  n2            matched follower n1 up to 0, term 2
#    0.509081      31  n2            matched follower n3 up to 0, term 2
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
