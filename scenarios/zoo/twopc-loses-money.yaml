# This is the bug of twopc-commits-without-all as clients observe it. stop_on keeps the run going
# until the history is checked. With completion records, an assertion would end it first.
scenario: 1
name: zoo-loses-money
shows: A 2PC coordinator that commits on the first vote corrupts balances. Only one side of a
  transfer is applied, so the total changes and the history is not serializable.
cluster: {protocol: twopc, nodes: 4, app: bank, options: {completions: 0}}
network:
  default: {latency: "uniform(1ms, 5ms)"}
disk: {sync: exponential(mean=2ms)}
workload: {clients: 8, keys: 8, think: 5ms, timeout: 1s, mix: {transfer: 80%, read: 20%}}
run: {duration: 3s, heal: 2s}
bugs: [twopc.commits-without-all]
stop_on: [strict-serializability]
expect:
  - violation: {of: strict-serializability, within: 3}
  - violation: {of: conservation, within: 3}
  - live
plots: [latency]
