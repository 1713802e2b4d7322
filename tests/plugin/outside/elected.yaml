# A candidate gets its votes late, after it has started the next term.
scenario: 1
name: elected
cluster: {protocol: raft, nodes: 3, app: register, options: {election_timeout: 150ms..250ms}}
run: {duration: 2s}
faults:
  - {at: 0s, delay: n2 + n3 -> n1, by: 250ms, for: 1s}
bugs: [raft.counts-old-votes]
stop_on: [become-leader]
expect:
  - violation: {of: become-leader, within: 20}
