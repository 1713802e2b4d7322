# expect: 6:8: this value has an invalid byte or escape sequence; accepted: UTF-8 text without control characters
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
shows: "a\x81b"
