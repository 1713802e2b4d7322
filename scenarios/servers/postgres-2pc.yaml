# The starting point for fuzzing two-phase commit. The coordinator is in protocols/servers/twopc, and
# each command compiles it with `cc`. Each option is a classic mistake.
#   ordeal fuzz servers/postgres-2pc
#   ordeal fuzz servers/postgres-2pc --set server.vars.flags=--no-sync
#   ordeal fuzz servers/postgres-2pc --set server.vars.flags=--no-recovery
scenario: 1
name: postgres-2pc
shows: A coordinator commits transactions on three unmodified PostgreSQL shards. They are strictly serializable, and none stays in doubt.
directory: ../../protocols/servers/twopc

server:
  vars:
    bin: /usr/lib/postgresql/*/bin  # The highest installed version.
    flags: []
  survives: {needs_everyone_back: true}  # Nothing is replicated.

cluster:
  - group: shards
    nodes: 3
    server:
      name: postgres
      install: apt-get install postgresql
      files:
        hba.conf: host all all all trust
      env: {PGHOST: localhost, PGUSER: postgres}
      seed: "{{bin}}/initdb -D data -U postgres -A trust --no-sync --no-locale --wal-segsize=1"
      command: >-
        {{bin}}/postgres -D data --listen_addresses=* --hba_file=hba.conf
        --max_prepared_transactions=100 --unix_socket_directories= --shared_buffers=8MB
        --recovery_init_sync_method=syncfs --log_min_error_statement=panic
      vars:
        hosts: {each: "{{node}}"}
      ready: ready to accept connections
      exit_within: 6s  # If its recovery fails, version 15 rejects connections for 5 s before it exits.
      commands:
        create-table:
          command: >-
            {{bin}}/psql -c "CREATE TABLE IF NOT EXISTS lists (key bigint PRIMARY KEY, items text)"
          when: ready
          target: all
        # It first waits for a transaction whose phase 2 is late, so that one stays prepared.
        checkpoint: >-
          {{bin}}/psql -c "DO 'BEGIN FOR i IN 1..25 LOOP
          EXIT WHEN EXISTS (SELECT FROM pg_prepared_xacts WHERE prepared < clock_timestamp() - ''20ms''::interval);
          PERFORM pg_sleep(0.02); END LOOP; END'" -c CHECKPOINT
        in-doubt:
          command: >-
            {{bin}}/psql -At -c "SELECT gid || ' is in doubt' FROM pg_prepared_xacts"
          when: settled
          fails_on: .
  - group: coordinators
    nodes: 1
    server:
      name: coordinator
      install: apt-get install gcc libc6-dev libpq5
      env: {PATH: /usr/bin:/bin}
      seed: cc -pthread -o coordinator {{cwd}}/coordinator.c {{cwd}}/requests.c -l:libpq.so.5
      command: ./coordinator {{flags}} {{shards.hosts}}
      ports: {client: 7000}
      workload: txn-list-append
      client: {type: program, command: ./coordinator --client}

workload: {clients: 4, isolation: [strict-serializable]}
run: {duration: 4s}
