# expect: 6:1: unknown key "xyzzy" in the scenario; accepted: scenario, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
xyzzy: 3
