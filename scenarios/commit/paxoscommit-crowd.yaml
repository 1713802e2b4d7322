scenario: 1
name: paxoscommit-crowd
shows: 256 clients overload two Paxos Commit coordinators. A coordinator with a full transaction
  table rejects requests as busy. One coordinator crashes, and the in-doubt transactions are still
  decided.
cluster: {protocol: paxoscommit, nodes: 4, servers: 2, app: kv}
network:
  default: {latency: "lognormal(p50=2ms, p99=8ms)"}
disk: {sync: exponential(mean=1ms)}
workload: {clients: 256, keys: 10000, parts: 2, think: exponential(mean=10ms), timeout: 2s}
run: {duration: 5s, heal: 4s, seeds: 1..5, waive: [limit-reached]}
faults:
  - {at: 2s, crash: n4, for: 1s}
expect: [safe, linearizable, live]
plots: [transactions, latency, availability]
