# In some seeds, n1 misses the admission of n3, and n2 stays cut off after the heal. Only n3 can
# then win. It needs the vote of n1, whose timeouts are almost the same.
scenario: 1
name: stale-candidate
cluster:
  protocol: raft
  nodes: 3
  voters: 2
  app: register
  options: {membership: single, candidate_timeout: 150ms..157ms}
workload: {clients: 1, arrival: poisson, rate: 1/s, patience: "uniform(50ms, 100ms)", keys: 5,
  read_after_write: 0%, mix: {read: 33.34%, write: 33.33%, cas: 33.33%}, shared_routing: false,
  shuffle: false}
run: {duration: 2020ms, heal_mode: random, warmup: 0s}
faults:
  - {at: 2s, partition: [n2, n1]}
  - {at: 2s, admit: n3}
