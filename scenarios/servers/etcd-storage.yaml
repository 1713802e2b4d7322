# The starting point for fuzzing etcd's storage: snapshots, compaction, defragmentation and recovery.
# With etcd's default thresholds, a short run reaches little of that code.
#   ordeal fuzz servers/etcd-storage
scenario: 1
name: etcd-storage
shows: Revisions never decrease on three unmodified etcd servers that often take snapshots and compact.

server:
  name: etcd
  install: apt-get install etcd-server etcd-client
  command: etcd --config-file etcd.yaml
  env: {ETCDCTL_API: 3}
  # Version 3.4 has no flag for `catch_up`, and 3.5 has renamed it, so the file has both names.
  files:
    etcd.yaml: |
      name: {{node}}
      data-dir: data
      initial-cluster: {{peers}}
      listen-peer-urls: http://0.0.0.0:2380
      initial-advertise-peer-urls: http://{{address}}:2380
      listen-client-urls: http://0.0.0.0:2379
      advertise-client-urls: http://{{address}}:2379
      enable-grpc-gateway: true
      snapshot-count: {{snapshot_count}}
      SnapshotCatchUpEntries: {{catch_up}}
      experimental-snapshot-catch-up-entries: {{catch_up}}
      experimental-compaction-batch-limit: {{compaction_batch}}
      backend-batch-interval: {{commit_ms}}000000 # nanoseconds
  vars:
    peers: {each: "{{node}}=http://{{address}}:2380", join: ","}
    snapshot_count: 10    # Entries between snapshots. etcd's default is 100,000.
    catch_up: 2           # Entries that a snapshot leaves in the log for followers (5,000).
    compaction_batch: 1   # Revisions that a compaction handles in one transaction (1,000).
    commit_ms: 2000       # Time between commits of the database, which lags behind the log (100).
  commands:
    defragment: etcdctl defrag
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd}
  workload: revisions
  timeout: 2s

cluster: {nodes: 3}
workload:
  arrival: poisson
  rate: 10/s
  mix: {write: 25%, delete: 25%, read: 25%, batch: 10%, compact: 15%}
# At a low rate, background work ends before the next write. At a high rate, they overlap.
draw: {workload.rate: [3/s, 10/s, 30/s]}
run: {duration: 15s}
