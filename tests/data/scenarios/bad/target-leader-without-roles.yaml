# expect: 8:27: "leader" is not a valid target in this cluster, because server.roles has no pattern for the leader, so use random; accepted: n1 to n3, follower, random, random_minority, random_majority, all, rest, clients
scenario: 1
name: x
server: {command: sleep 1000}
cluster: {nodes: 3}
workload: {clients: 0}
run: {duration: 1s}
faults: [{at: 0s, freeze: leader}]
