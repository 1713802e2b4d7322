# expect: 5:11: scenario: "2" is out of range; accepted: a whole number: 1
# expect: 7:34: nodes: "500" is out of range; accepted: a whole number, from 1 to 64
# expect: 8:17: duration: "10" has no unit; accepted: a duration such as 150ms, 3s or 1h, from 1ms to 1000h
# expect: 9:1: unknown key "disc" in the scenario; did you mean "disk"?
scenario: 2
name: bad
cluster: {protocol: raft, nodes: 500, app: kv}
run: {duration: 10}
disc: {sync: 1ms}
