# A chain of three PostgreSQL servers: n2 is the synchronous standby of n1, and n3 that of n2.
# Fuzzing promotes n2 at any time, even while n1 still runs.
#   ordeal fuzz servers/postgres-standbys
#   ordeal fuzz servers/postgres-standbys --set server.vars.commit=local   # loses writes
#
# The promotion is safe, because n1 reports a commit only after n2 has flushed it, and n2 stops
# receiving before it serves. PostgreSQL does not wait for a transaction that writes no log record,
# so each read writes one. Otherwise n1 would go on serving stale reads. It needs PostgreSQL 14.
scenario: 1
name: postgres-standbys
shows: PostgreSQL with synchronous standbys loses no commit when one of them is promoted.

server:
  name: postgres
  install: apt-get install postgresql
  seed: "{{bin}}/initdb -D data -U postgres -A trust --no-sync --no-locale --wal-segsize=1"
  setup: ["{{standby}}"]
  command: "{{bin}}/postgres -D data --config_file=node.conf"
  files:
    node.conf: |
      data_directory = '{{dir}}/data'
      hba_file = '{{dir}}/access.conf'
      ident_file = '{{dir}}/data/pg_ident.conf'
      listen_addresses = '*'
      unix_socket_directories = ''
      shared_buffers = 8MB
      deadlock_timeout = 20ms
      log_min_error_statement = panic
      cluster_name = '{{node}}'
      synchronous_commit = {{commit}}
      synchronous_standby_names = '{{downstream}}'
      primary_conninfo = 'host={{upstream}} {{login}}'
      wal_keep_size = 256MB
      wal_retrieve_retry_interval = 500ms
      wal_receiver_timeout = 2s
      wal_sender_timeout = 2s
      idle_session_timeout = 2s  # A client's pool drops its connections to the old primary.
    access.conf: |
      host all all all trust
      host replication all all trust
  vars:
    bin: /usr/lib/postgresql/*/bin  # The highest installed version.
    commit: "on"
    standby: {n1: "", default: [touch, data/standby.signal]}
    upstream: {n3: n2, default: n1}
    downstream: {n1: n2, default: n3}
    login: user=postgres sslmode=disable gssencmode=disable connect_timeout=2
    psql: ["{{bin}}/psql", "host=127.0.0.1 {{login}}", -c]
  commands:
    create-table:
      command: ["{{psql}}", "CREATE TABLE IF NOT EXISTS kv (k int PRIMARY KEY, v text)"]
      when: ready
      target: n1
    promote: {command: "{{bin}}/pg_ctl -D data promote", target: n2}
    checkpoint: ["{{psql}}", CHECKPOINT]
  ready: ready to accept (read-only )?connections
  exit_within: 6s  # If its recovery fails, version 15 rejects connections for 5 s before it exits.
  client:
    type: postgres
    isolation: serializable
    connect: "host=n2,n1 target_session_attrs=primary {{login}}"
    read: ["SELECT pg_logical_emit_message(true, 'read', '')", "SELECT v FROM kv WHERE k = {{key}}"]
  survives: {needs_everyone_back: true}

cluster: {nodes: 3}
run: {duration: 8s}
