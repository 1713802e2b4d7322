scenario: 1
name: zoo-multipaxos-drops-before-durable
shows: A Multi-Paxos acceptor compacts before its snapshot is durable. A crash then loses both the
  snapshot and the accepted values.
cluster: {protocol: multipaxos, nodes: 3, app: kv, options: {snapshot: 5}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: 20ms, crash: reorder}
workload: {clients: 10, rate: 300/s, arrival: poisson, keys: 10, mix: {get: 50%, put: 50%},
  timeout: 400ms}
run: {duration: 4s, heal: 3s}
faults:
  - {at: 700ms, crash: all, for: 10ms}
  - {at: 1150ms, crash: all, for: 10ms}
  - {at: 1600ms, crash: all, for: 10ms}
  - {at: 2050ms, crash: all, for: 10ms}
  - {at: 2500ms, crash: all, for: 10ms}
  - {at: 2950ms, crash: all, for: 10ms}
bugs: [multipaxos.drops-before-durable]
expect:
  - violation: {of: shows-safe, within: 40}
  - violation: {of: log-guards, within: 40}
  - linearizable
plots: [leaders]
