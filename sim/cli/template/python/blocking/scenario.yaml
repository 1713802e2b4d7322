# `ordeal list keys faults` names the keys and faults, and `ordeal explain NAME` describes one.
scenario: 1
name: crash-and-partition
shows: The primary restarts, a backup is partitioned, and then both backups restart.
directory: .  # Paths start in the folder of this file.
cluster: {exec: PYTHONHASHSEED=0 python3 node.py, nodes: 3, app: register}
network:
  default: {latency: "uniform(1ms, 5ms)", loss: 1%}
disk: {sync: 4ms}
workload: {clients: 4, rate: 50/s, keys: 3, timeout: 1s,
           mix: {read: 40%, write: 30%, cas: 30%}}
run: {duration: 6s, heal: 5s, seeds: 1..3, strict: true}
faults:
  - {at: 1s, crash: n1, for: 500ms}
  - {at: 3s, partition: [[n1, n2], [n3]], for: 1s}
  - {at: 4200ms, crash: n2, for: 200ms}
  - {at: 4500ms, crash: n3, for: 200ms}
expect: [safe, linearizable, live]
