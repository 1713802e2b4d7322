# Leases and locks with fencing tokens. As a frame for fuzzing, it leaves the faults to the fuzzer.
#   ordeal fuzz servers/etcd-locks
scenario: 1
name: etcd-locks
shows: On three unmodified etcd servers, leases last for their TTL and then end, and fencing tokens increase.

server:
  name: etcd
  install: apt-get install etcd-server
  command: >-
    etcd --name {{node}} --data-dir data --initial-cluster {{peers}} {{flags}}
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{address}}:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{address}}:2379
  vars:
    peers: {each: "{{node}}=http://{{address}}:2380", join: ","}
    flags: []
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd}
  workload: locks
  timeout: 2s

cluster: {nodes: 3}
# Each client renews its lock several times within a TTL of 2 or 3 s.
workload:
  clients: 6
  rate: 30/s
  arrival: poisson
  mix: {acquire: 20%, renew: 50%, release: 5%, read: 25%}
run: {duration: 15s}
