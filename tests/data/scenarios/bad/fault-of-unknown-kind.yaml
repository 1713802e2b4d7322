# expect: 7:14: unknown key "crush" in faults; did you mean "crash"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, crush: n1}
