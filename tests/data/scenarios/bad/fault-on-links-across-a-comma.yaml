# expect: 7:23: "n2" was read as a key, because a comma ends the target; accepted: links such as n1+n2 -> rest
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: register}
run: {duration: 10s}
faults:
  - {at: 1s, cut: n1, n2, for: 1s}
