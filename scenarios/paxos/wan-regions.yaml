# Round-trip times are cloudping.co's measurements of 2019-09-11, as listed in CockroachDB's demo
# cluster (pkg/cli/democluster/region_latencies.go). The latency within a region, the jitter and the
# bandwidth are assumptions.
scenario: 1
name: multipaxos-wan-regions
shows: Multi-Paxos across three regions, one of which is cut off. Every command waits for a second
  region. While the east is partitioned for ten seconds, the other two regions continue with a 146
  ms round trip.
cluster: {protocol: multipaxos, nodes: 5, app: kv,
  options: {election_timeout: 1s..2s, heartbeat: 200ms}}
network:
  regions:
    east: [n1, n2, c1, c2]
    west: [n3, n4, c3, c4]
    europe: [n5, c5, c6]
  rtt:
    east: {east: 1ms, west: 66ms, europe: 64ms}
    west: {west: 1ms, europe: 146ms}
    europe: {europe: 1ms}
  jitter: pareto(p50=500us, p99=8ms)
  bandwidth:
    east: {west: 1MB/s, europe: 1MB/s}
    west: {europe: 1MB/s}
workload: {clients: 6, rate: 60/s, arrival: poisson, keys: 10,
  mix: {get: 50%, put: 40%, cas: 10%}, timeout: 2s}
run: {duration: 40s, warmup: 4s, heal: 34s, seeds: 1..20, fit: none}
faults:
  - {at: 10s, partition: [[n1, n2, c1, c2], [n3, n4, n5, c3, c4, c5, c6]], for: 10s}
expect:
  - safe
  - linearizable
  - live
  - availability: {min: 70%}
  - availability: {min: 90%, outside_faults: true}
  - elections: {max: 8}
  - recovers: {within: 3s, after: fault}
plots: [latency, availability, leaders]
