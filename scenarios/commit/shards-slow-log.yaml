# Raft sends one batch of six entries per fsync, so log0 commits only a few hundred records per
# second. If the shards repeated their proposals without backing off, the duplicates alone would
# keep the log saturated after the clients have stopped.
scenario: 1
name: shards-slow-log
shows: Shards submit more records than their log can commit. The backlog clears soon after the load
  stops.
cluster:
  - {group: log0, protocol: raft, nodes: 3, app: none, options: {batch: 6, pipeline: 1}}
  - {group: top0, protocol: shards, app: bank, "on": log0}
  - {group: log1, protocol: multipaxos, nodes: 3, app: none}
  - {group: top1, protocol: shards, app: bank, "on": log1, options: {timeout: 70ms..105ms}}
network:
  default: {latency: 1ms, loss: 5%, reorder: 10%}
disk: {sync: "uniform(5ms, 25ms)"}
workload: {clients: 6, rate: 200/s, arrival: poisson, keys: 16, timeout: 500ms}
run: {duration: 14s, heal: 9s, seeds: 1..5, fit: none}
expect: [safe, live]
plots: []
