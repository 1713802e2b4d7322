# The starting point for fuzzing etcd's revisions and watches. On etcd 3.4.23, even a run without
# faults can lose an event after a compaction: see ../bugs/README.md.
#   ordeal fuzz servers/etcd-watch
#   ordeal fuzz servers/etcd-watch --set server.workload=revisions
scenario: 1
name: etcd-watch
shows: Clients write, delete, compact and watch keys on three unmodified etcd servers, which take frequent snapshots.

server:
  name: etcd
  install: apt-get install etcd-server
  command: etcd --config-file etcd.yaml
  # A follower gets a snapshot if it lags by more than `catch_up` entries. etcd's default is 5,000.
  # Version 3.4 has no flag for this setting, and 3.5 has renamed it, so the file has both names.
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
      experimental-watch-progress-notify-interval: 1000000000 # nanoseconds
  vars:
    peers: {each: "{{node}}=http://{{address}}:2380", join: ","}
    snapshot_count: 5
    catch_up: 2
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd}
  workload: watches
  timeout: 2s

cluster: {nodes: 3}
# Writes must continue while some clients wait for an unreachable node.
workload: {clients: 8, rate: 25/s, arrival: poisson, timeout: 1s}
run: {duration: 15s}
