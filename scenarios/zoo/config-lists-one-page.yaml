# n1 runs the log, and n2 the service. The other nodes are its clients.
scenario: 1
name: zoo-config-lists-one-page
shows: A restarted watcher loads only the first page of keys, and reports the others as missing.
cluster:
  - {group: log, protocol: single, nodes: 1, app: none}
  - {group: service, protocol: coordination, "on": log, app: coordination}
  - {group: watchers, protocol: config, nodes: 2, asks: service, app: coordination}
workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 30, random_server: true}
run: {duration: 2s, heal: 2s}
faults:
  - {at: 0s, buggify: n3, point: small-page, share: 100%}
  - {at: 1s, crash: n3, for: 20ms}
bugs: [config.lists-one-page]
expect:
  - violation: {of: linearizability, within: 20}
  - linearizable
  - live
