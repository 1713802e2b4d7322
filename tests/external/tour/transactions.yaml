scenario: 1
name: tour
cluster: {exec: ./tour transactions, nodes: 1, app: bank}
workload: {clients: 1, rate: 100/s, arrival: poisson, keys: 3}
run: {duration: 500ms, safety_only: true, seeds: 1}
