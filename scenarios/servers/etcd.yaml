# The starting point for fuzzing etcd: it fixes only the servers and the length of a run.
#   ordeal fuzz servers/etcd
#   ordeal fuzz servers/etcd --set server.vars.flags=--unsafe-no-fsync
#   ordeal fuzz servers/etcd --set server.client.reads=serializable
#   ordeal fuzz servers/etcd --set server.workload=txn-list-append
scenario: 1
name: etcd
shows: Three unmodified etcd servers without faults. As a frame for fuzzing, it leaves faults and load to the fuzzer.

server:
  name: etcd
  command: >-
    etcd --name {{node}} --data-dir data --initial-cluster {{peers}} {{flags}}
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{{address}}:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{address}}:2379
  vars:
    peers: {each: "{{node}}=http://{{address}}:2380", join: ","}
    flags: []
  files:
    maintain: |
      #!/bin/sh
      export ETCDCTL_API=3
      command -v etcdctl >/dev/null || { echo "install etcd-client for etcdctl"; exit 1; }
      [ "$1" = defragment ] && exec etcdctl defrag
      header=$(etcdctl get any-key --write-out fields) || exit
      etcdctl compact "$(echo "$header" | sed -n 's/^"Revision" : //p')"
  commands:
    compact: ./maintain compact
    defragment: ./maintain defragment
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd}
  timeout: 2s

cluster: {nodes: 3}
run: {duration: 15s}
