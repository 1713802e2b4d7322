# Each client keeps its own route, so some still send reads to the old leader after its pause.
scenario: 1
name: zoo-32-lease-ignores-pause
shows: A Raft leader compares its lease with the time of its last heartbeat. After a pause, it
  serves reads although another leader has been elected.
cluster: {protocol: raft, nodes: 3, app: kv, options: {reads: lease}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 60, rate: 100/s, arrival: poisson, keys: 10, mix: {get: 90%, put: 10%},
  timeout: 400ms, shared_routing: false}
run: {duration: 2s, heal: 1800ms}
faults:
  - {at: 1s, cut: rest -> leader, for: 700ms}
  - {at: 1s, pause: leader, for: 600ms}
bugs: [raft.lease-ignores-pause]
expect:
  - violation: {of: fresh-read, within: 10}
  - linearizable
  - live
