scenario: 1
name: twopc_bank
shows: The cost of an event of two-phase commit, with bank transfers.
cluster: {protocol: twopc, nodes: 4, app: bank}
network: {default: {latency: "uniform(1ms, 5ms)"}}
disk: {sync: 1ms}
workload: {clients: 6, keys: 12, think: exponential(mean=20ms), timeout: 2s,
  mix: {transfer: 90%, read: 10%}}
run: {duration: 100s}
