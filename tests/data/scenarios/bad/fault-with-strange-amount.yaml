# expect: 7:25: unknown key "times" in faults; accepted: at, for, every, until, after, before, nth, where, wait, label, crash; example: ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, crash: n1, times: 3x}
