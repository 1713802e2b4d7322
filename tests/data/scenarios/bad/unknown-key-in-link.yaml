# expect: 6:38: unknown key "latncy" in network.links; did you mean "latency"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network: {links: [{from: n1, to: n2, latncy: 1ms}]}
