# expect: 7:5: this list item has 2 expectations; accepted: one per item; example: ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
expect:
  - availability: {min: 99%}
    recovers: {within: 1s}
