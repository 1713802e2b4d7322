# There are no faults. A follower rejects the request as busy, so the client waits and then tries
# another node. Each client has to find the leader itself.
scenario: 1
name: zoo-107-follower-names-itself
shows: Raft followers do not redirect clients to the leader. Every request completes, but latency is
  high.
cluster: {protocol: raft, nodes: 5, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 256, rate: 50/s, arrival: poisson, keys: 4, mix: {read: 50%, write: 50%},
  timeout: 1s, starts: 1s, shared_routing: false}
run: {duration: 5s, heal: 4s}
bugs: [raft.follower-names-itself]
expect:
  - violation: {of: latency, within: 1}
  - latency: {p50: 40ms}
  - linearizable
  - live
plots: [cdf]
