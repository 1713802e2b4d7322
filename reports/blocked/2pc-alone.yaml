scenario: 1
name: 2pc-alone
shows: Two-phase commit in which a participant in doubt waits for the coordinator.
cluster: {protocol: twopc, nodes: 5, servers: 1, app: kv, options: {termination: coordinator,
  backoff: false}}
network:
  default: {latency: "uniform(100us, 500us)"}
disk: {sync: exponential(mean=20ms)}
workload: {clients: 100, rate: 50/s, arrival: poisson, keys: 1000, parts: 4, exact_parts: false,
  mix: {put: 100%}, timeout: 1s}
# A participant in doubt asks again after each timeout. Scaled to this disk, that wait would exceed
# the short downtimes, and so would a back-off.
run: {duration: 1000s, seeds: 1, fit: none}
nemesis:
  - {every: exponential(mean=2s), target: n5, choose: {crash: 1}, for: "lognormal(p50=1s, p99=20s)",
    swarm: false, weather: steady}
expect: [safe, linearizable, live]
plots: []
