scenario: 1
name: zoo-dht-checks-owner-early
shows: A group checks that it owns a slot only before it proposes an operation. An operation that
  follows a new configuration in the log runs on a slot that has already left.
cluster:
  - {group: config-log, protocol: single, nodes: 1, app: none}
  - {group: config, protocol: dht, "on": config-log, app: kv, options: {slots: 8}}
  - {group: a-log, protocol: single, nodes: 1, app: none}
  - {group: a, protocol: dht, "on": a-log, app: kv}
  - {group: b-log, protocol: single, nodes: 1, app: none}
  - {group: b, protocol: dht, "on": b-log, app: kv}
disk: {sync: 10ms}
workload: {clients: 32, think: 1ms, keys: 8, mix: {get: 70%, put: 30%}}
run: {duration: 2s, heal: 1s}
faults:
  - {at: 600ms, leave: n4}
bugs: [dht.checks-owner-early]
expect:
  - violation: {of: linearizability, within: 5}
plots: []
