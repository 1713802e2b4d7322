# expect: 10:22: nodes: "0" is out of range; accepted: a whole number, from 1 to 64
# expect: 11:3: "bach" is not a known option of raft; accepted: election_timeout, heartbeat, batch, pipeline, early_acks, sessions, snapshot, snapshot_chunk, reads, follower_reads, lease_drift_ppm, pre_vote, sticky_leader, check_quorum, transfer, membership, candidate_timeout, check_quorum_period; did you mean "batch"?
# expect: 12:3: unknown key "other" in cluster; accepted: group, ...
# expect: 13:18: mix: the percentages add up to 50.00%; accepted: a total of 100%
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
draw:
  cluster.nodes: [1, 0]
  cluster.options.bach: [1]
  cluster.other.nodes: [1]
  workload.mix: [{get: 50%}]
