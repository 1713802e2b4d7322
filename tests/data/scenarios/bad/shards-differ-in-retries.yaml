# expect: 8:65: options: all shards groups form one store, so all or none of them must deduplicate retries; a and b differ
scenario: 1
name: bad
cluster:
  - {group: log-a, protocol: raft, nodes: 3, app: none}
  - {group: a, protocol: shards, on: log-a, app: bank}
  - {group: log-b, protocol: raft, nodes: 3, app: none}
  - {group: b, protocol: shards, on: log-b, app: bank, options: {completions: 0}}
workload: {clients: 1}
run: {duration: 1s}
