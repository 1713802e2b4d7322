# Slow syncs make the log take longer than the gateway's timeout. Clients do not retry, because an
# abort says nothing about another attempt.
scenario: 1
name: zoo-shards-aborts-ambiguous-commit
shows: A gateway reports an abort when its commit record times out. The log then commits the record,
  and clients read the writes of the failed transaction.
cluster:
  - {group: log-a, protocol: raft, nodes: 3, app: none}
  - {group: a, protocol: shards, on: log-a, app: register}
  - {group: log-b, protocol: raft, nodes: 3, app: none}
  - {group: b, protocol: shards, on: log-b, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: 2ms}
workload: {clients: 4, keys: 4, think: 20ms, timeout: 1s, patience: 1s}
run: {duration: 2s, heal: 1500ms}
faults:
  - {at: 800ms, slow_disk: all, times: 80x, for: 400ms}
bugs: [shards.aborts-ambiguous-commit]
expect:
  - violation: {of: strict-serializability, within: 15}
  - linearizable
  - live
plots: []
