# The store rejects a write as busy, and the network duplicates the rejection. The router's
# timeouts must stay shorter than the fsync.
scenario: 1
name: zoo-router-reuses-request-id
shows: A router retries a rejected write with the same request ID. It takes a duplicate of the
  rejection for the response to the retry, and sends the write a second time.
cluster:
  - {group: store, protocol: single, nodes: 1, app: register}
  - {group: routers, protocol: router, nodes: 1, asks: store, app: register}
network:
  default: {latency: "uniform(1ms, 40ms)", duplicate: 50%}
disk: {sync: 100ms}
workload: {clients: 6, keys: 1, mix: {read: 20%, write: 80%}}
run: {duration: 2s, warmup: 0s, fit: none}
bugs: [router.reuses-request-id]
expect:
  - violation: {of: exactly-once, within: 30}
  - linearizable
  - live
