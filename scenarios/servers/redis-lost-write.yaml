# The master is cut off from the other nodes, but not from its clients. It acknowledges writes while
# the Sentinels promote a replica, and discards them when it becomes a replica after the heal.
# There are many keys, so that later writes do not hide every loss from the final reads.
scenario: 1
name: redis-lost-write
shows: A failover of Redis Sentinel loses the writes that the old master has acknowledged in a partition.

server:
  name: redis
  command: redis-server redis.conf
  processes:
    - {name: sentinel, command: redis-server sentinel.conf --sentinel}
  files:
    redis.conf: |
      protected-mode no
      appendonly yes
      appendfsync always
      save ""
      repl-diskless-sync-delay 0
      {{replica}}
    sentinel.conf: |
      sentinel monitor main {{n1.address}} 6379 2
      sentinel down-after-milliseconds main 1000
      sentinel failover-timeout main 2000
      # Otherwise Sentinel learns of the replicas only after 10 seconds.
      sentinel known-replica main {{n2.address}} 6379
      sentinel known-replica main {{n3.address}} 6379
  vars:
    replica: {n1: "", default: "replicaof {{n1.address}} 6379"}
  ports: {client: 6379}
  roles: {leader: "^[0-9]+:M ", follower: "^[0-9]+:S "}
  client: {type: redis, master_name: main}
  timeout: 3s

cluster: {nodes: 3}
workload: {clients: 2, rate: 4/s, arrival: poisson, keys: 20, mix: {read: 50%, write: 50%}}
run: {duration: 8s, seeds: 1..1}

faults:
  - {at: 3s, isolate: leader, clients: stay, for: 5s}
expect:
  - violation: {of: linearizability, within: 1}
