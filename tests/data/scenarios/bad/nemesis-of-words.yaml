# expect: 6:11: nemesis: found one value; accepted: a mapping with the keys every, between, for, beyond_model, choose, target, command, swarm, weather, amounts, after, before, nth, until, until_count, burst, same_target, repeat, wait, limit, single_link, split_clients, pattern, shapes, aimed
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
nemesis: [chaos]
