# expect: 7:29: unknown key "type" in faults; accepted: at, for, every, until, after, before, nth, where, wait, label, cut; example: ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, cut: n1 -> n2, type: RequestVote}
