scenario: 1
name: tour
cluster:
  - {group: store, protocol: single, nodes: 1, app: register}
  - {group: log, protocol: raft, nodes: 1, app: none}
  - {group: top, exec: ./tour layers, "on": log, asks: store, app: register}
workload: {clients: 1, rate: 5/s, arrival: poisson, keys: 1}
run: {duration: 3s, safety_only: true, seeds: 1}
faults:
  - {at: 1s, leave: n3}
  - {at: 1500ms, join: n3}
  # The node crashes in its barrier, so the query after it has no result.
  - {at: 2s, write_error: n3, for: 100ms}
  - {at: 2050ms, leave: n3}
expect: [safe]
