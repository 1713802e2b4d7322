scenario: 1
release: 1.10.0
name: routed-damage
shows: Wrong heuristic decisions change the total of a bank that clients reach through a router.
cluster:
  - {group: store, protocol: twopc, nodes: 3, app: bank, options: {heuristic: abort, guesses_after: 2}}
  - {group: routers, protocol: router, nodes: 1, asks: store, app: bank}
workload: {clients: 4, keys: 16, timeout: 2s, mix: {transfer: 100%}}
run: {duration: 2s, heal: 1500ms}
faults: [{at: 100ms, drop: all -> n2, type: Decision, for: 1s}]
plots: []
