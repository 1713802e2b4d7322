scenario: 1
name: etcd-stale-read
shows: An isolated etcd server serves a stale serializable read. The benchmark minimizes it.

server:
  name: etcd
  command: >-
    etcd --name {{node}} --data-dir data --initial-cluster {{peers}}
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{address}}:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{address}}:2379
  vars:
    peers: {each: "{{node}}=http://{{address}}:2380", join: ","}
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd, reads: serializable}
  timeout: 2s

cluster: {nodes: 3}
workload:
  clients: 4
  rate: 15/s
  arrival: poisson
  keys: 3
  timeout: 2s
  random_server: true
  backoff: uniform(100ms, 300ms)
# About one seed in ten has no stale read, and which one depends on the CPU model.
run: {duration: 12s, seeds: 1..4}
faults:
  - {at: 3s, pause: n3, for: 500ms}
  - {at: 4s, crash: n1, for: 1s}
  - {at: 7s, isolate: n2, clients: stay, for: 3s}
  - {at: 10500ms, power_cut: n3, for: 500ms}
