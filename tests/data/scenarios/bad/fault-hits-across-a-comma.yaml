# expect: 7:25: "n2" was read as a key, because a comma ends the target; accepted: targets such as n1+n2
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: register}
run: {duration: 10s}
faults:
  - {at: 1s, crash: n1, n2, for: 1s}
