# expect: 6:12: unknown key "client" in workload; did you mean "clients"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
workload: {client: 3}
