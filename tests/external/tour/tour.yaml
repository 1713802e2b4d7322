scenario: 1
name: tour
cluster: {exec: ./tour register, nodes: 2, voters: 1, app: register}
network: {mode: connections}
disk: {write: 0s, sync: 3ms}
workload: {clients: 0}
run: {duration: 5s, safety_only: true, strict: false, seeds: 1}
faults:
  - {at: 10ms, buggify: n1, point: detour, share: 100%, for: 30ms}
  - {at: 50ms, admit: n2}
  - {at: 60ms, transfer: n2}
expect: [safe]
