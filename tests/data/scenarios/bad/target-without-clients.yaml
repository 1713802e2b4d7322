# expect: 8:19: "c1" is not a valid target in this cluster; accepted: n1 to n5, leader, follower, followers, random, random_minority, random_majority, all, rest, clients, incumbent
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
workload: {clients: 0}
faults:
  - {at: 1s, cut: c1 -> n1}
