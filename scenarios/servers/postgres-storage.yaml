# The starting point for fuzzing PostgreSQL's storage: checkpoints, the reuse of log segments, vacuum,
# rewrites of a table, and recovery. With the default thresholds, a short run reaches little of that code.
#   ordeal fuzz servers/postgres-storage
#   ordeal fuzz servers/postgres-storage --set server.vars.bin=/opt/postgresql-18/bin
scenario: 1
name: postgres-storage
shows: One unmodified PostgreSQL server keeps its transactions and its index intact during maintenance.

server:
  name: postgres
  install: apt-get install postgresql
  seed:
    - "{{bin}}/initdb -D data -U postgres -A trust --no-sync --no-locale --wal-segsize=1"
    - [sh, -c, "{{bin}}/postgres --single -D data postgres < schema.sql"]
  command: "{{bin}}/postgres -D data --config_file=node.conf"
  env: {PGHOST: 127.0.0.1, PGUSER: postgres, PGGSSENCMODE: disable}
  files:
    # Few rows fit into a page, so that the table and its index grow and shrink.
    schema.sql: |
      CREATE EXTENSION amcheck
      CREATE TABLE kv (k int PRIMARY KEY, v text, pad char(700) DEFAULT '') WITH (fillfactor = 30)
      CREATE INDEX ON kv (v, pad)
    node.conf: |
      data_directory = '{{dir}}/data'
      unix_socket_directories = ''
      deadlock_timeout = 20ms
      log_min_error_statement = panic
      shared_buffers = {{buffers}}
      wal_buffers = 32kB
      wal_level = {{wal_level}}
      wal_skip_threshold = 0
      max_wal_senders = 0
      min_wal_size = 2MB
      max_wal_size = 2MB
      checkpoint_completion_target = 0
      checkpoint_warning = 0
      autovacuum_naptime = 2s
      autovacuum_vacuum_threshold = 5
  vars:
    bin: /usr/lib/postgresql/*/bin  # The highest installed version.
    buffers: 1MB
    wal_level: replica  # With `minimal`, a rewrite syncs the new files instead of logging them.
    psql: ["{{bin}}/psql", -c]
  commands:
    checkpoint: ["{{psql}}", CHECKPOINT]
    switch-log: ["{{psql}}", "SELECT pg_switch_wal()"]
    vacuum: ["{{psql}}", VACUUM FREEZE kv]
    rewrite: ["{{psql}}", VACUUM FULL kv]
    rewrite-catalog: ["{{psql}}", VACUUM FULL pg_class]
    reindex: ["{{psql}}", REINDEX TABLE CONCURRENTLY kv]
    check:
      command:
        - "{{psql}}"
        - >-
          SELECT 'damaged: ' || msg FROM verify_heapam('kv') UNION ALL
          SELECT bt_index_parent_check(indexrelid, true)::text FROM pg_index
          WHERE indrelid = 'kv'::regclass AND indisvalid
      when: settled
      fails_on: "damaged: "
  ready: ready to accept connections
  exit_within: 6s  # If its recovery fails, version 15 rejects connections for 5 s before it exits.
  client: {type: postgres, isolation: serializable}

cluster: {nodes: 1}
run: {duration: 5s}
