# The follower's snapshot is newer than the leader's, and the follower has discarded the entries
# before it. It rejects an AppendEntries that refers to one of those entries, so the leader sends
# its older snapshot, and the exchange repeats. This needs a non-default snapshot_trailing: the run
# passes with the default.
scenario: 1
name: libraft-refuses-what-its-snapshot-holds
shows: With a small snapshot_trailing, a follower rejects entries that its own snapshot covers, and
  replication stalls.
cluster: {protocol: build/foreign/libraft.so, nodes: 3, app: kv,
  options: {snapshot_threshold: 30, snapshot_trailing: 5}}
network: {mode: connections, default: {latency: 3ms}}
workload: {clients: 4, rate: 300/s, arrival: poisson, keys: 4, timeout: 1s}
run: {duration: 2s, warmup: 0s, heal: 1s, seeds: 6}
faults:
  - {at: 900ms, isolate: follower}
expect:
  - violation: {of: liveness, within: 1}
stop_on: [liveness]
plots: []
