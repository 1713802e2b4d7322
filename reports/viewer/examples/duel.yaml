scenario: 1
name: duel
shows: Two Paxos proposers without back-off preempt each other, so their clients time out.
cluster: {protocol: synod, nodes: 2, app: decree, options: {back_off: false}}
network:
  default: {latency: 5ms}
disk: {write: 0s, sync: 1ms}
workload:
  clients: 2
  timeout: 1s
  script:
    - {at: 10ms, client: c1, asks: n1, to: propose k0}
    - {at: 12ms, client: c2, asks: n2, to: propose k0}
run: {duration: 1s, heal: 200ms, warmup: 0s, seeds: 1}
expect:
  - violation: {of: liveness, within: 1}
plots: []
