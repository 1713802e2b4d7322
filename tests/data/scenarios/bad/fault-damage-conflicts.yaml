# expect: 9:37: "offset" and "position" both select the byte; accepted: one of them
# expect: 10:37: "bit" requires damage: flip
scenario: 1
name: bad
server: {command: ./store}
cluster: {nodes: 1}
run: {duration: 10s}
faults:
  - {at: 1s, rot: n1, position: 5%, offset: 1}
  - {at: 1s, rot: n1, damage: zero, bit: 1}
workload: {clients: 0}
