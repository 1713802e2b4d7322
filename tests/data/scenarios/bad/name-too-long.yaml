# expect: 3:7: name: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa..." is too long; accepted: a name of letters in any script, digits, - and _ that does not start with - or _, at most 64 bytes
scenario: 1
name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
