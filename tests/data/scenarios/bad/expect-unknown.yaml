# expect: 6:10: "save" is not a known expectation; accepted: safe, linearizable, live, availability, recovers, latency, messages_per_operation, elections, limit, baseline, violation, consistent, holds; did you mean "safe"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
expect: [save]
