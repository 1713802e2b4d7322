scenario: 1
release: 1.10.0
name: shards-decision-backlog
cluster:
  - {group: log-a, protocol: raft, nodes: 1, app: none, options: {snapshot: 200}}
  - {group: a, protocol: shards, "on": log-a, app: bank}
  - {group: log-b, protocol: raft, nodes: 3, app: none, options: {snapshot: 200}}
  - {group: b, protocol: shards, "on": log-b, app: bank}
workload: {clients: 8, arrival: poisson, rate: 500/s, keys: 1000, mix: {transfer: 100%}}
run: {duration: 7s}
faults:
  - {at: 500ms, drop: all -> all, type: Ack, for: 5500ms}
  - {at: 4500ms, isolate: n3, for: 700ms}
  - {at: 5500ms, crash: n4, for: 100ms}
