# The leader is partitioned with two clients, and its wall clock jumps back at the same moment.
scenario: 1
name: zoo-multipaxos-lease-by-wall-clock
shows: A Multi-Paxos leader times its lease with the wall clock. After the clock jumps back, it still
  serves reads while a new leader accepts writes.
cluster: {protocol: multipaxos, nodes: 3, app: kv, options: {lease: 300ms, check_quorum_period: 4x}}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 2, mix: {get: 70%, put: 30%},
  timeout: 400ms}
run: {duration: 3s}
faults:
  - {at: 1s, partition: [[leader, c1, c2], [rest, c3, c4]], for: 1500ms}
  - {at: 1s, clock_jump: leader, by: -10s}
bugs: [multipaxos.lease-by-wall-clock]
expect:
  - violation: {of: fresh-read, within: 5}
  - linearizable
  - live
