scenario: 1
name: zoo-66-reuses-ballot
shows: A Paxos proposer reuses a ballot after a crash. It proposes two different values in that
  ballot.
cluster: {protocol: synod, nodes: 3, app: decree, options: {retry: 20ms..40ms}}
network:
  default: {latency: 500us, loss: 30%}
disk: {sync: 3ms}
workload: {clients: 8, rate: 600/s, arrival: poisson, keys: 4, timeout: 1s}
run: {duration: 200ms, heal: 150ms}
faults:
  - {at: 0s, partition: [[clients], [n2, n3]], for: 140ms}
  - {at: 9ms, crash: n1, for: 1ms}
  - {at: 18ms, crash: n1, for: 1ms}
  - {at: 27ms, crash: n1, for: 1ms}
  - {at: 36ms, crash: n1, for: 1ms}
  - {at: 45ms, crash: n1, for: 1ms}
  - {at: 54ms, crash: n1, for: 1ms}
  - {at: 63ms, crash: n1, for: 1ms}
  - {at: 72ms, crash: n1, for: 1ms}
  - {at: 81ms, crash: n1, for: 1ms}
  - {at: 90ms, crash: n1, for: 1ms}
bugs: [synod.reuses-ballot]
stop_on: [one-value-per-ballot]
expect:
  - violation: {of: one-value-per-ballot, within: 20}
  - linearizable
plots: [latency]
