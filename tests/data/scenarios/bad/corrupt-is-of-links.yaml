# expect: 7:3: unknown key "corrupt" in network; did you mean "network.default.corrupt"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network:
  corrupt: 1%
