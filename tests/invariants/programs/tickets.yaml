scenario: 1
name: tickets
shows: The issuer restarts, and n3 is cut off until the heal.
cluster: {protocol: tickets, nodes: 3, app: register}
workload: {clients: 0}
run: {duration: 400ms, heal: 309ms, seeds: 1}
faults:
  - {at: 100ms, crash: n1, for: 20ms}
  - {at: 250ms, isolate: n3}
expect: [safe, live]
plots: []
