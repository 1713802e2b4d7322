scenario: 1
name: keeper-lock
shows: Lock clients use a plug-in's service. One of them is paused beyond its lease.
cluster:
  - {group: service, protocol: keeper, nodes: 1, app: coordination}
  - {group: storage, protocol: resource, nodes: 1, app: none}
  - {group: holders, protocol: lock, nodes: 3, asks: [service, storage], app: coordination,
    options: {kind: lease, ttl: 300ms, hold: 20ms}}
workload: {clients: 6, keys: 1, mix: {read: 50%, write: 50%}, random_server: true}
run: {duration: 2s, warmup: 0s, seeds: 1}
faults:
  - {at: 500ms, pause: n3, for: 700ms}
