# expect: 6:10: "bliss" is not a known expectation; accepted: safe, linearizable, live, availability, recovers, latency, messages_per_operation, elections, limit, baseline, violation, consistent, holds; example: ...
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
expect: [bliss]
