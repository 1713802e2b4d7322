# `ordeal list keys faults` names the keys and faults, and `ordeal explain NAME` describes one.
scenario: 1
name: crash-and-partition
shows: The primary crashes and restarts, and then a backup is partitioned from the other nodes.
directory: .  # Paths start in the folder of this file.
cluster: {exec: target/debug/node, nodes: 3, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 1%}
disk: {sync: 4ms}
workload: {clients: 4, rate: 100/s, keys: 3, timeout: 1s,
           mix: {read: 40%, write: 30%, cas: 30%}}
run: {duration: 6s, heal: 5s, seeds: 1..3, strict: true}
faults:
  - {at: 1s, crash: n1, for: 500ms}
  - {at: 3s, partition: [[n1, n2], [n3]], for: 1s}
expect: [safe, linearizable, live]
