# etcd with an operator who adds, removes and replaces members, and moves the leadership.
#   ordeal run servers/etcd-members
#   ordeal fuzz servers/etcd-members
scenario: 1
name: etcd-members
shows: Three etcd members and a spare, whose membership changes while clients read and write.

server:
  name: etcd
  install: apt-get install etcd-server etcd-client
  command: >-
    etcd --name {{node}} --data-dir data --initial-cluster {{peers}} {{flags}}
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls {{peer_url}}
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{{address}}:2379
  join_boot: --initial-cluster-state existing
  env: {ETCDCTL_API: 3}
  vars:
    peer_url: http://{{address}}:2380
    peers: {members: "{{node}}={{peer_url}}", join: ","}
    flags: []
  files:
    # Ordeal repeats a change until it succeeds, so one that has already happened is a success.
    admin: |
      #!/bin/sh
      set -e
      etcdctl get any-key  # After a linearizable read, the node's list of members is current.
      members=$(etcdctl member list)
      id=$(echo "$members" | grep -F "$3" | cut -d, -f1)
      case $1 in
      add) [ -n "$id" ] || etcdctl member add "$2" --peer-urls "$3" ;;
      remove) [ -z "$id" ] || etcdctl member remove "$id" ;;
      lead) etcdctl move-leader "$id" ;;
      esac
  commands:
    add-member: {command: "./admin add {{member.node}} {{member.peer_url}}", performs: admit}
    remove-member: {command: "./admin remove {{member.node}} {{member.peer_url}}", performs: dismiss}
    move-leader: {command: "./admin lead {{member.node}} {{member.peer_url}}", performs: transfer}
    defragment: etcdctl defrag
  ports: {client: 2379}
  ready: ready to serve client requests
  roles:
    leader: became leader at term ([0-9]+)
    candidate: became candidate at term ([0-9]+)
    follower: became follower at term ([0-9]+)
  client: {type: etcd}
  timeout: 2s

cluster: {nodes: 4, voters: 3}
workload: {voters_change: exponential(mean=3s)}
run: {duration: 20s}
