# Three nodes campaign in one term. One loser hears from the winner first and from the third
# candidate afterwards. Its log must lag, so that it rejects the winner's entries and still
# considers the third candidate up to date. Delayed incoming messages cause that lag, and a narrow
# timeout range makes nodes campaign together.
scenario: 1
name: zoo-05-step-down-clears-vote
shows: A Raft candidate clears its vote when it steps down. It then votes for another candidate in
  the same term.
cluster: {protocol: raft, nodes: 5, app: register,
  options: {election_timeout: 150ms..170ms, heartbeat: 50ms}}
network:
  default: {latency: "uniform(1ms, 5ms)", reorder: 20%, held_back: "uniform(10ms, 50ms)"}
workload: {clients: 2, rate: 40/s, arrival: poisson, keys: 2, mix: {read: 50%, write: 50%},
  timeout: 1s}
run: {duration: 6s, heal: 5s}
faults:
  - {at: 1s, delay: rest -> follower, by: 150ms, for: 600ms}
  - {at: 1750ms, delay: rest -> follower, by: 150ms, for: 600ms}
  - {at: 2500ms, delay: rest -> follower, by: 150ms, for: 600ms}
  - {at: 3250ms, delay: rest -> follower, by: 150ms, for: 600ms}
  - {at: 4s, delay: rest -> follower, by: 150ms, for: 600ms}
bugs: [raft.step-down-clears-vote]
expect:
  - violation: {of: vote-once, within: 12}
  - violation: {of: election-guards, within: 12}
  - linearizable
  - live
plots: [leaders]
