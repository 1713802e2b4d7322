# Every run has crashes. The fuzzer samples the option `schedule`.
scenario: 1
name: oracle
cluster: {exec: ./node, nodes: 2, app: register}
workload: {clients: 1, rate: 1/s, arrival: poisson, mix: {read: 100%}}
run: {duration: 1500ms, safety_only: true, seeds: 1}
buggify: 50%
faults:
  - {at: 700ms, crash: n1, for: 10ms}
nemesis:
  - {every: exponential(mean=300ms), for: 20ms, choose: {crash: 3, pause: 1}}
expect: [safe]
