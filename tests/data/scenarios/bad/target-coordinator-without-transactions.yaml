# expect: 7:21: "coordinator" is not a valid target in this cluster, because its protocol has no distributed transactions, so use leader; accepted: n1 to n5, c1 to c4, leader, follower, followers, random, random_minority, random_majority, all, rest, clients, incumbent
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: register}
run: {duration: 10s}
faults:
  - {at: 1s, crash: coordinator, for: 1s}
