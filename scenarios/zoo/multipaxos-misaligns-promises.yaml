# Message loss gives the acceptors logs of different lengths when the leader crashes.
scenario: 1
name: zoo-multipaxos-misaligns-promises
shows: A Multi-Paxos candidate aligns the reported logs at their newest entries. It proposes the
  values of a shorter log in the wrong slots.
cluster: {protocol: multipaxos, nodes: 5, app: kv}
network:
  default: {latency: "uniform(1ms, 10ms)", loss: 20%}
workload: {clients: 16, rate: 200/s, arrival: poisson, keys: 8, mix: {put: 100%}, timeout: 300ms}
run: {duration: 3s, heal: 2800ms}
faults:
  - {at: 700ms, crash: leader, for: 400ms}
  - {at: 1300ms, crash: leader, for: 400ms}
bugs: [multipaxos.misaligns-promises]
expect:
  - violation: {of: shows-safe, within: 10}
  - linearizable
  - live
