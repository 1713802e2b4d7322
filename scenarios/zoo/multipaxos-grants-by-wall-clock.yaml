# The leader is partitioned with two clients, and the wall clocks of the others then jump ahead.
scenario: 1
name: zoo-multipaxos-grants-by-wall-clock
shows: Multi-Paxos acceptors time the lease that they grant with the wall clock. After their clocks
  jump ahead, they elect a leader while the old one still serves reads.
cluster: {protocol: multipaxos, nodes: 3, app: kv, options: {lease: 1s, check_quorum_period: 4x}}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 2, mix: {get: 70%, put: 30%},
  timeout: 100ms}
run: {duration: 4s}
faults:
  - {at: 1500ms, partition: [[leader, c1, c2], [rest, c3, c4]], for: 1500ms}
  - {at: 1520ms, clock_jump: followers, by: 10s}
bugs: [multipaxos.grants-by-wall-clock]
expect:
  - violation: {of: fresh-read, within: 5}
  - linearizable
  - live
