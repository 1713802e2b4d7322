scenario: 1
name: keeper-config
shows: Watchers follow the keys of a plug-in's service.
cluster:
  - {group: service, protocol: keeper, nodes: 1, app: coordination}
  - {group: watchers, protocol: config, nodes: 2, asks: service, app: coordination}
workload: {clients: 3, keys: 2, rate: 100/s, arrival: poisson, random_server: true}
run: {duration: 2s, warmup: 0s, seeds: 1}
faults:
  - {at: 500ms, crash: n3, for: 300ms}
