# expect: 3:7: name: "../etc" contains an invalid character; accepted: a name of letters in any script, digits, - and _ that does not start with - or _, at most 64 bytes
scenario: 1
name: ../etc
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
