# expect: 7:24: bandwidth: "100Mbit/s" is in bits, but must be in bytes (1Gbit/s is 125MB/s); accepted: a bandwidth such as 10MB/s, up to 1TB/s, or none for no limit
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
network:
  default: {bandwidth: 100Mbit/s}
