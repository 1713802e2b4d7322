# Responses are slow, so clients retry transfers that the app has already rejected.
scenario: 1
name: zoo-twopc-forgets-rejections
shows: A 2PC participant keeps no record of a rejected transfer. A retry commits after the balance
  has grown, but the client receives the rejection.
cluster: {protocol: twopc, nodes: 3, app: bank}
network:
  default: {latency: 1ms}
workload: {clients: 4, rate: 40/s, arrival: poisson, keys: 3, mix: {transfer: 80%, read: 20%},
  patience: 40ms}
run: {duration: 1s}
faults:
  - {at: 1ms, delay: n1 + n2 + n3 -> clients, by: 200ms}
bugs: [twopc.forgets-rejections]
expect:
  - violation: {of: strict-serializability, within: 20}
  - live
plots: []
