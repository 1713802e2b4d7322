# This finding depends on the adapter's model of failed writes, in which a failed entry never
# reaches the disk. The library's own I/O backend can still write that entry together with a later
# one. See README.md.
scenario: 1
name: libraft-keeps-what-its-disk-refused
shows: A follower keeps an entry in memory after its write failed, wins an election with it, and
  leads without that committed entry on its disk.
cluster: {protocol: build/foreign/libraft.so, nodes: 3, app: kv}
network: {mode: connections, default: {latency: 3ms}}
workload:
  clients: 1
  keys: 1
  script:
    - {at: 500ms, client: c1, asks: n2, to: put k0}
run: {duration: 3500ms, heal: 2500ms, seeds: 11}
faults:
  - {at: 500ms, write_error: n3, for: 10ms}
  - {at: 515ms, isolate: leader, for: 1500ms}
expect:
  - violation: {of: leader-completeness, within: 1}
stop_on: [leader-completeness]
plots: []
