# expect: 6:1: unknown key "worklaod" in the scenario; did you mean "workload"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
worklaod: {clients: 3}
