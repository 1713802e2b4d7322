# The starting point for fuzzing PostgreSQL. It leaves the transactions and the faults to the fuzzer.
#   ordeal fuzz servers/postgres
#   ordeal fuzz servers/postgres --set server.client.isolation=repeatable-read
#   ordeal fuzz servers/postgres --set server.vars.flags=--synchronous_commit=off
#   ordeal fuzz servers/postgres --set server.vars.bin=/opt/postgresql-12.3/bin
scenario: 1
name: postgres
shows: One unmodified PostgreSQL server runs serializable transactions. As a frame for fuzzing, it leaves faults and load to the fuzzer.

server:
  name: postgres
  install: apt-get install postgresql
  seed: "{{bin}}/initdb -D data -U postgres -A trust --no-sync --no-locale --wal-segsize=1"
  command: >-
    {{bin}}/postgres -D data --unix_socket_directories= --shared_buffers=8MB
    --deadlock_timeout=20ms --log_min_error_statement=panic {{flags}}
  vars:
    bin: /usr/lib/postgresql/*/bin  # The highest installed version.
    flags: []
  ready: ready to accept connections
  exit_within: 6s  # If its recovery fails, version 15 rejects connections for 5 s before it exits.
  client: {type: postgres, isolation: serializable}

cluster: {nodes: 1}
run: {duration: 5s}
