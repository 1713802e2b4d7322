# `ordeal list keys faults` names the keys and faults, and `ordeal explain NAME` describes one.
scenario: 1
name: isolated-leader
shows: The leader is cut off, and returns after the others have elected a new one.
directory: .  # Paths start in the folder of this file.
cluster: {exec: build/node, nodes: 3, app: register}  # `build/node kv` is the key-value service.
network:
  default: {latency: "uniform(1ms, 10ms)", loss: 1%}
disk: {sync: 0ms}
workload: {clients: 3, rate: 10/s, arrival: poisson, keys: 3, timeout: 3s,
           mix: {read: 50%, write: 50%}}
run: {duration: 8s, heal: 8s, seeds: 1..3, strict: true}
faults:
  - {at: 3s, isolate: leader, for: 3s}
expect: [safe, linearizable, live]
