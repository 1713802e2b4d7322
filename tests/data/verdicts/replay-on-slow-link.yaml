# The heal releases copies of messages that still wait for a slow link, and then restores the link.
scenario: 1
name: replay-on-slow-link
cluster:
  - group: log
    protocol: raft
    options: {check_quorum_period: 4x}
    nodes: 2
    voters: 2
    app: none
  - group: names
    protocol: namenode
    app: none
    "on": log
  - group: data
    protocol: blockstore
    nodes: 4
    app: kv
    options:
      heartbeat: 50ms
    asks: [names]
network:
  default:
    latency: 3ms
workload:
  clients: 1
  keys: 1
  script:
    - {at: 0s, client: c1, asks: n8, to: get k0}
run:
  duration: 2928ms
  heal: 628ms
  delay_after_heal: 39us
  seeds: 15
faults:
  - {at: 200ms, replay: n7 -> n4}
  - {at: 250ms, bandwidth: n3 -> n4, to: 149B/s}
  - {at: 250ms, bandwidth: n7 <-> n2, to: 100B/s}
overrides:
  - {choice: timer, of: election, from: n2, nth: 1, is: 162ms}
  - {choice: timer, of: retry, from: n6, nth: 1, is: 58ms}
  - {choice: timer, of: retry, from: n6, nth: 2, is: 113ms}
expect:
  - safe
plots: []
