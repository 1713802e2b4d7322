scenario: 1
name: caspaxos
cluster: {protocol: caspaxos, nodes: 3, app: register}
network: {default: {latency: "uniform(1ms, 5ms)", loss: 5%}}
workload: {clients: 8, keys: 2, random_server: true, mix: {read: 40%, write: 30%, cas: 30%}}
run: {duration: 3s, heal: 2s, seeds: 1..5}
faults:
  - {at: 1s, crash: n1, for: 500ms}
