scenario: 1
release: 1.10.0
name: oversized-response
shows: The lists that a transaction reads grow until they exceed the response limit. Each
  participant's part stays below the limit.
cluster: {protocol: twopc, nodes: 2, app: kv}
network: {default: {latency: 100us}}
disk: {sync: 10us}
workload: {clients: 1, keys: 16, parts: 16, think: 100us, mix: {append: 50%, get: 50%}, timeout: 1s}
run: {duration: 4s, heal: 3900ms, seeds: 1}
