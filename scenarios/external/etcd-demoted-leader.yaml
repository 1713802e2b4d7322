scenario: 1
name: etcd-demoted-leader
shows: One of two voters is demoted under load, and may be the leader. The network loses messages.
cluster: {exec: build/external/etcd, nodes: 2, app: kv}
network: {default: {latency: 10ms, loss: 20%}}
workload: {clients: 8, rate: 100/s, arrival: poisson, timeout: 200ms, mix: {get: 10%, put: 90%},
  voters_replace: 200ms}
run: {duration: 3s, seeds: 1..4}
expect: [safe, live]
