# expect: 7:21: "n7" is not a valid target in this cluster; accepted: n1 to n5, c1 to c4, leader, follower, followers, random, random_minority, random_majority, all, rest, clients, incumbent
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, crash: n7}
