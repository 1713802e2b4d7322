# expect: 9:3: rtt: no round-trip time from east to east; accepted: a value for each pair of regions and within each region, or a table such as rtt: aws-2020
# expect: 9:3: rtt: no round-trip time from east to west; accepted: a value for each pair of regions and within each region, or a table such as rtt: aws-2020
# expect: 9:3: rtt: no round-trip time from west to west; accepted: a value for each pair of regions and within each region, or a table such as rtt: aws-2020
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network:
  regions: {east: [n1, n2, c1], west: [n3, n4]}
