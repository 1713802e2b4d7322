# expect: 4:11: cluster: found one value; accepted: a mapping with the keys group, ...
scenario: 1
name: bad
cluster: [raft]
run: {duration: 10s}
