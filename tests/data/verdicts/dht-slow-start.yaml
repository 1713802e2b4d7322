# A gateway forwards a request far more than 16 times before the slot's group has a leader.
scenario: 1
name: dht-slow-start
cluster:
  - {group: config-log, protocol: raft, nodes: 1, app: none}
  - {group: config, protocol: dht, app: kv, "on": config-log, options: {slots: 1}}
  - {group: a-log, protocol: raft, nodes: 3, app: none, options: {election_timeout: 500ms..1s}}
  - {group: a, protocol: dht, app: kv, "on": a-log, options: {retry: 10ms..15ms}}
workload: {clients: 2, think: 50ms, patience: 0s, timeout: 3s, keys: 5, read_after_write: 0%,
  mix: {get: 20%, put: 20%, delete: 20%, append: 20%, cas: 20%}, shared_routing: false}
run: {duration: 4s, strict: true, warmup: 0s}
