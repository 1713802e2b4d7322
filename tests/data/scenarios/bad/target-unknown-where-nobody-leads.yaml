# expect: 7:21: "primary" is not a valid target in this cluster; accepted: n1 to n5, c1 to c4, follower, random, random_minority, random_majority, all, rest, clients
scenario: 1
name: bad
cluster: {protocol: abd, nodes: 5, app: register}
run: {duration: 10s}
faults:
  - {at: 1s, crash: primary, for: 1s}
