# n2 committed entry 2 in term 1 (event 32 at 0.236 s), then n3 was elected leader of term 2 without
# entry 2 (event 50 at 0.329 s): a leader must hold every entry committed in earlier terms (Raft,
# Figure 3, Leader Completeness)
# Finding: raft/leader-completeness/leader-missing-entry
# From raft, seed 1, minimized from 766 to 50 events.
# needs: 1 partition fault
#     time  event  node  step (> marks the violation)
#   0.168s     11  n2    received RequestVoteReply term=1 granted=yes from n3 #6 => write 2:
#                          appended entry 1/1, no command; was elected, term 1; sent AppendEntries
#                          to n1, n3; now role=leader leader=n2
#   0.170s     15  n3    received AppendEntries term=1 prev_index=0 prev_term=0 commit=0 +1 [1/1]
#                          from n2 #11 (took 0.002 s) => write 3: appended entry 1/1, no command;
#                          sent AppendEntriesReply to n2; now leader=n2
#   0.174s     19  n2    received AppendEntriesReply term=1 success=yes match=1 refused=0
#                          conflict_term=0 conflict_index=0 from n3 #15 => applied entry 1, no
#                          command; committed up to 1, term 1
#   0.200s     21        fault: partition n2 | n3
#   0.229s     28  n2    received session from c1 => write 3: appended entry 2/1, session; sent
#                          AppendEntries to n1, n3 (lost)
#   0.232s     30  n1    received AppendEntries term=1 prev_index=1 prev_term=1 commit=1 +1 [2/1]
#                          from n2 #28 => write 3: appended entry 2/1, session; sent
#                          AppendEntriesReply to n2
# > 0.236s     32  n2    received AppendEntriesReply term=1 success=yes match=2 refused=0
#                          conflict_term=0 conflict_index=0 from n1 #30 => applied entry 2, session;
#                          committed up to 2, term 1; sent answer session
#   0.245s     36  n1    received AppendEntries term=1 prev_index=2 prev_term=1 commit=2 +1 [3/1]
#                          from n2 #34 => write 4: appended entry 3/1, operation 1: write k0 = 1;
#                          applied entry 2, session; committed up to 2, term 1; sent
#                          AppendEntriesReply term=1 success=yes match=3 refused=0 conflict_term=0
#                          conflict_index=0 to n2
#   0.321s     44  n3    timer election => write 4: cell 0, 16 bytes; voted in term 2 for n3; sent
#                          RequestVote to n1, n2 (lost); now role=candidate term=2 leader=none
#   0.325s     48  n1    received RequestVote term=2 last_index=1 last_term=1 from n3 #44 => write
#                          6: cell 0, 16 bytes; voted in term 2 for n3; sent RequestVoteReply to n3;
#                          now term=2 leader=none
# > 0.329s     50  n3    received RequestVoteReply term=2 granted=yes from n1 #48 => write 5:
#                          appended entry 2/2, no command; was elected, term 2; matched follower n1
#                          up to 0, term 2; matched follower n2 up to 0, term 2; sent AppendEntries
#                          to n1, n2 (lost); now role=leader leader=n3
#   story of      term 2
#                 n1 entered #48, voted for n3 #48
#                 n3 entered #44, voted for n3 #44, elected #50
#   story of      entry 2
#                 n1 appended (term 1) #30, synced #31, applied #36, committed #36
#                 n2 appended (term 1) #28, synced #29, applied #32, committed #32
#                 n3 appended (term 2) #50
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
  nearby_runs: 1686
  reproduces: 66.66%
  timeout: 300ms
  messages: "RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply, PreVote, PreVoteReply, TimeoutNow, TransferVote, ConfirmLeader, ConfirmLeaderReply, ReadIndex, ReadIndexReply, InstallSnapshot, InstallSnapshotReply"
  timers: "election, heartbeat"
