# expect: 4:21: this value has an invalid byte or escape sequence; accepted: UTF-8 text without control characters
scenario: 1
name: bad
cluster: {protocol: "\x81", nodes: 5, app: kv}
run: {duration: 10s}
