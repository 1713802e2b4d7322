# expect: 6:34: this link names a node or client that does not exist; accepted: n1 to n5, c1 to c4
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network: {links: [{from: n1, to: n6}]}
