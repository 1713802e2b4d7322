# expect: 8:25: this fault cannot target "rest"; accepted: nodes such as n1, and any role except rest and clients
# expect: 9:25: "n9" is not a valid target in this cluster; accepted: n1 to n5, c1 to c4, leader, ... clients, incumbent
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
nemesis:
  - {every: 1s, target: rest}
  - {every: 1s, target: n9}
