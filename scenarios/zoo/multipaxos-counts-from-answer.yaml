# The leader's outgoing messages are lost while delayed replies still reach it. Clients c1 and c2
# read from it, and the other clients write through the new leader.
scenario: 1
name: zoo-multipaxos-counts-from-answer
shows: A Multi-Paxos leader starts its lease when a heartbeat reply arrives. Replies are slow, so it
  still serves reads after another leader is elected.
cluster: {protocol: multipaxos, nodes: 3, app: kv,
  options: {lease: 300ms, heartbeat: 20ms, election_timeout: 50ms..100ms, check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 10, rate: 300/s, arrival: poisson, keys: 1, mix: {get: 70%, put: 30%},
  timeout: 400ms}
run: {duration: 4s, heal: 3s}
faults:
  - {at: 1s, delay: rest -> leader, by: 300ms, for: 1500ms}
  - {at: 2s, cut: leader -> rest, for: 900ms}
  - {at: 2s, cut: c3 + c4 + c5 + c6 + c7 + c8 + c9 + c10 <-> leader, for: 900ms}
bugs: [multipaxos.counts-from-answer]
expect:
  - violation: {of: fresh-read, within: 10}
  - linearizable
plots: [leaders]
