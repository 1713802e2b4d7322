# A fast clock makes n1 the first leader. n3 has an empty log and a fast clock. It starts an
# election about every two round trips, which is the time that the other node needs to win.
scenario: 1
name: zoo-112-pre-vote-ignores-log
shows: A Raft node grants pre-votes without comparing logs. A node that cannot win keeps raising the
  term, and interrupts every election.
cluster: {protocol: raft, nodes: 3, app: kv,
  options: {pre_vote: true, election_timeout: 240ms..250ms}}
network:
  default: {latency: 80ms}
workload: {clients: 2, rate: 5/s, arrival: poisson, mix: {put: 100%}, timeout: 500ms}
run: {duration: 10500ms, heal: 10s}
faults:
  - {at: 0s, clock_drift: n1, ppm: 400000ppm, for: 1s}
  - {at: 0s, cut: n1 <-> n3, for: 10s}
  - {at: 1500ms, clock_drift: n3, ppm: 480000ppm, for: 8s}
  - {at: 2s, crash: n1, for: 8s}
bugs: [raft.pre-vote-ignores-log]
expect:
  - violation: {of: progress, within: 20}
  - violation: {of: election-restriction, within: 20}
  - linearizable
  - live
