# D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), chapter 9: the LAN benchmark, varying
# the width of the election timeout range. raft-election-scale.yaml has the same model.
scenario: 1
name: raft-election-randomness
shows: A narrow election timeout range causes split votes in Raft. The model follows Ongaro's
  benchmark, with synchronized heartbeats and four logs of different lengths.
cluster:
  protocol: raft
  nodes: 5
  app: register
  options: {election_timeout: 150ms..300ms, heartbeat: 75ms, pipeline: 1, check_quorum: false}
network:
  default: {latency: "uniform(100us, 300us)"}  # assumed for gigabit Ethernet
disk: {sync: "uniform(2ms, 6ms)"}              # calibrated on 150-300 ms only
# Each read appends one log entry. CheckQuorum is off, because the faults below silence a majority.
workload:
  clients: 4
  patience: 0s
  script:
    - {at: 100ms, client: c1, asks: n1, to: read k0}
    - {at: 125ms, client: c2, asks: n1, to: read k0}
    - {at: 150ms, client: c3, asks: n1, to: read k0}
    - {at: 175ms, client: c4, asks: n1, to: read k0}
run: {duration: 2s}
faults:
  # The leader stops at a uniform time within one heartbeat interval. A pause starts exactly at
  # that time. A crash would wait up to 10ms for a handler, which favours the heartbeat's time.
  - {at: "uniform(250ms, 325ms)", pause: n1}
  # With `pipeline: 1`, a follower whose replies are lost receives one more entry and then only
  # heartbeats. The logs of n2 to n5 end at 5, 4, 3 and 2, so n4 and n5 cannot get three votes.
  - {at: 99ms, drop: n5 -> n1, type: AppendEntriesReply}
  - {at: 124ms, drop: n4 -> n1, type: AppendEntriesReply}
  - {at: 149ms, drop: n3 -> n1, type: AppendEntriesReply}
# n1 wins the first election at once, even with the shortest timeouts.
overrides:
  - {choice: timer, of: election, from: n1, is: 1ms}
  - {choice: sync, from: n1, is: 0s}
  - {choice: sync, from: n2, is: 0s}
  - {choice: sync, from: n3, is: 0s}
expect: [safe]
plots: []
sweep:
  seeds: 1..1000
  vary:
    timeout:
      150-150:
        cluster.options.election_timeout: 150ms..150ms
        run.duration: 20s
        # Without randomness, some runs cannot elect a stable leader even after the heal.
        expect: [violation: {of: liveness, within: 1000}]
      150-151: {cluster.options.election_timeout: 150ms..151ms, run.duration: 20s}
      150-155: {cluster.options.election_timeout: 150ms..155ms, run.duration: 10s}
      150-175: {cluster.options.election_timeout: 150ms..175ms}
      150-200: {cluster.options.election_timeout: 150ms..200ms}
      150-300: {cluster.options.election_timeout: 150ms..300ms}
  plots:
    - cdf failover_known by timeout name=raft-election-randomness log=x xrange=70ms..20s
      xlabel="time without a leader" reference=raft-election-randomness.csv
      credit="Diego Ongaro 2014, CC BY 4.0"
