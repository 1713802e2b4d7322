# The three partial partitions of Omni-Paxos (EuroSys 2023), for one minute and with an election
# timeout of 500ms. The values in published.csv are the measurements of Harald Ng and his co-authors,
# from barplot_{quorumloss,constrained}_new.py in https://github.com/haraldng/omnipaxos-artifacts.
# The heartbeat, the network and the load are assumed.
scenario: 1
name: omnipaxos-partitions
shows: Raft stays unavailable if the only node that reaches a quorum has an outdated log.
cluster: {protocol: raft, nodes: 5, app: kv, leader: n3,
  options: {election_timeout: 500ms..1s, heartbeat: 100ms}}
network: {default: {latency: 100us}}
workload: {clients: 4, arrival: constant, rate: 50/s, keys: 10000, mix: {put: 100%}, timeout: 500ms}
run: {duration: 63s, warmup: 2s}
expect: [safe, linearizable, live]
plots: []
sweep:
  seeds: 1..10
  vary:
    partition:
      # Only n1 reaches a quorum, and it still hears from the leader n3.
      quorum loss: {faults: [{at: 3s, partition: [[n2], [n3], [n4], [n5]], for: 60s}]}
      constrained:  # n1 also loses the leader, and misses its last entries.
        faults:
          - {at: 2900ms, cut: n1 <-> n3, for: 60100ms}
          - {at: 3s, partition: [[n2], [n3], [n4], [n5]], for: 60s}
      chained: {cluster.nodes: 3, faults: [{at: 3s, cut: n2 <-> n3, for: 60s}]}
    system:
      Raft: {cluster.options.check_quorum: false}
      Raft PV+CQ: {cluster.options.pre_vote: true}
      Multi-Paxos: {cluster.protocol: multipaxos}
  plots:
    - bars outage vs partition by system name=omnipaxos-partitions
