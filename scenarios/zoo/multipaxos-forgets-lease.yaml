# Clients c1 and c2 read from the partitioned leader, while the others write through the new one.
scenario: 1
name: zoo-multipaxos-forgets-lease
shows: A Multi-Paxos acceptor forgets a lease in a crash. It helps to elect a new leader while the
  old one still serves reads.
cluster: {protocol: multipaxos, nodes: 3, app: kv,
  options: {lease: 1s, heartbeat: 20ms, election_timeout: 50ms..100ms, check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 10, rate: 300/s, arrival: poisson, keys: 10, mix: {get: 70%, put: 30%},
  timeout: 400ms}
run: {duration: 6s, heal: 4s}
faults:
  - {at: 2s, partition: [[leader, c1, c2], [rest, c3, c4, c5, c6, c7, c8, c9, c10]], for: 1s}
  - {at: 2s, crash: [follower, follower], for: 10ms}
bugs: [multipaxos.forgets-lease]
expect:
  - violation: {of: fresh-read, within: 5}
  - linearizable
plots: [leaders]
