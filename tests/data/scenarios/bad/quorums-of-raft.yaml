# expect: 4:55: raft always uses a majority of its nodes as its quorum; remove the quorums key
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv, quorums: "sizes(4, 2)"}
run: {duration: 10s}
