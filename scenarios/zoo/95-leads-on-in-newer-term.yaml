# Clients c1 and c2 stay with the partitioned leader and keep sending it requests after the
# partition ends.
scenario: 1
name: zoo-95-leads-on-in-newer-term
shows: A deposed Raft leader adopts a higher term and keeps leading. Its next entry has the same
  index and term as a different entry of the real leader.
cluster: {protocol: raft, nodes: 3, app: register, options: {check_quorum_period: 4x}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 4, rate: 200/s, arrival: poisson, keys: 4, mix: {read: 30%, write: 70%},
  timeout: 1s}
run: {duration: 6s, heal: 5s}
faults:
  - {at: 1s, partition: [[leader, c1, c2], [rest, c3, c4]], for: 600ms}
  - {at: 2500ms, partition: [[leader, c1, c2], [rest, c3, c4]], for: 600ms}
  - {at: 4s, partition: [[leader, c1, c2], [rest, c3, c4]], for: 600ms}
bugs: [raft.leads-on-in-newer-term]
stop_on: [log-matching]
expect:
  - violation: {of: log-matching, within: 10}
  - violation: {of: term-monotone, within: 10}
  - linearizable
  - live
plots: [leaders]
