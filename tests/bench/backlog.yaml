scenario: 1
release: 1.10.0
name: backlog
shows: One node's disk is very slow, and clients retry often, so many messages wait for its syncs.
cluster:
  protocol: twopc
  nodes: 5
  app: bank
  options: {deadlocks: wound-wait, restarts: 3, timeout: 160ms..240ms, presumes: commit, guesses_after: 2}
network:
  default: {latency: "normal(mean=390us, sd=150us)"}
disk: {write: "bimodal(6300ns, 38us, share=27%)", sync: 25ms, crash: reorder, torn: 0%}
clocks: {drift: 470ppm}
workload: {clients: 11, rate: 1/s, arrival: poisson, patience: "uniform(18ms, 36ms)", mix: {read: 90%, transfer: 10%}, timeout: 1100ms}
run: {duration: 38s, heal_mode: random, max_events: 20M, seeds: 1020000578}
nemesis:
  - {every: 2800ms, between: 0s..5600ms, for: 38s, choose: {slow_disk: 1}, swarm: false, weather: steady, amounts: wide, limit: 1}
  - {every: 1400ms, between: 0s..5600ms, for: 1.866666666s, choose: {cut: 1}, target: random, swarm: false, weather: steady, limit: 1, single_link: 100%}
plots: []
