scenario: 1
name: path
cluster: {protocol: raft, nodes: 3, app: kv}
network: {default: {latency: 5ms}}
disk: {sync: 4ms}
process: {service: 100us}
workload: {clients: 1, think: 110ms, mix: {put: 100%}, shared_routing: false}
run: {duration: 1s, warmup: 0s, seeds: 1}
