# expect: 6:19: links: found one value; accepted: a mapping with the keys from, ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network: {links: [n1]}
