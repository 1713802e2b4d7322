scenario: 1
name: coordinator-crash
shows: Two-phase commit and Paxos Commit on one time axis. The decisions of n1 are dropped, and then
  it is down for three seconds. Both protocols lose the transfers that need n1, but 2PC also keeps
  the accounts of its in-doubt transactions locked.
cluster: {protocol: twopc, nodes: 4, app: bank}
network:
  default: {latency: "lognormal(p50=2ms, p99=8ms)"}
disk: {sync: exponential(mean=1ms)}
workload:
  {clients: 100, arrival: poisson, rate: 100/s, keys: 64, timeout: 500ms, mix: {transfer: 100%},
  shared_routing: false}  # Each client discovers the crash itself.
run: {duration: 12s, warmup: 1s}
faults:
  - {at: 4700ms, drop: n1 -> all, type: Decision, for: 310ms, label: decisions lost}
  - {at: 5s, crash: n1, for: 3s, label: coordinator down}
sweep:
  seeds: 1..20
  vary:
    system:
      2PC: {cluster.protocol: twopc}
      Paxos Commit: {cluster.protocol: paxoscommit}
  plots:
    - availability vs time by system name=coordinator-crash
