scenario: 1
name: keeper-registry
shows: Instances register with a plug-in's service. One of them is down beyond its lease.
cluster:
  - {group: service, protocol: keeper, nodes: 1, app: coordination}
  - {group: instances, protocol: registry, nodes: 3, asks: service, app: registry,
    options: {ttl: 300ms}}
workload: {clients: 3, keys: 1, rate: 100/s, arrival: poisson, random_server: true}
run: {duration: 2s, warmup: 0s, seeds: 1}
faults:
  - {at: 500ms, crash: n3, for: 700ms}
