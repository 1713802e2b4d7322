# The starting point for fuzzing the persistence of Redis or Valkey. One server syncs each write before
# it responds, so a lost write is a bug. It rewrites its append-only file (AOF) every few writes.
#   ordeal fuzz servers/redis
#   ordeal fuzz servers/redis --set server.vars.bin=/opt/valkey/bin/valkey
#   ordeal fuzz servers/redis --set server.vars.fsync=everysec   # loses writes
scenario: 1
name: redis
shows: One unmodified Redis server that syncs each write loses none, although it often rewrites its log.

server:
  name: redis
  install: apt-get install redis-server
  command: "{{bin}}-server redis.conf"
  files:
    redis.conf: |
      appendonly yes
      appendfsync {{fsync}}
      aof-use-rdb-preamble {{preamble}}
      auto-aof-rewrite-min-size {{rewrite_bytes}}
      save 2 1
  vars:
    bin: redis  # The start of the programs' names.
    fsync: always
    preamble: "yes"
    rewrite_bytes: 256  # Redis's default is 64 MiB.
  commands:
    rewrite: "{{bin}}-cli -e BGREWRITEAOF"
    snapshot: "{{bin}}-cli -e BGSAVE SCHEDULE"
    save-config: "{{bin}}-cli -e CONFIG REWRITE"
  ports: {client: 6379}
  ready: Ready to accept connections
  client: {type: redis}
  timeout: 6s  # After a failed snapshot, it refuses writes and tries again after 5 to 6 s.
  shortest_timeout: 500ms

cluster: {nodes: 1}
run: {duration: 3s}
