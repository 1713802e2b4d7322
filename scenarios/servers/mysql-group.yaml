# The starting point for fuzzing MySQL Group Replication, which orders transactions with XCom, a Paxos.
#   ordeal fuzz servers/mysql-group
#   ordeal fuzz servers/mysql-group --set server.vars.consistency=EVENTUAL   # stale reads
# Debian's mysqld is MariaDB. Get MySQL from conda-forge, and put it first in PATH or set server.vars.mysqld:
#   micromamba create -p ~/mysql -c conda-forge mysql-server
#   ordeal run servers/mysql-group --set server.vars.mysqld=$HOME/mysql/bin/mysqld
scenario: 1
name: mysql-group
shows: Three unmodified MySQL servers with Group Replication are strictly serializable. As a frame for fuzzing, it leaves faults and load to the fuzzer.
directory: ../../protocols/servers/mysql

server:
  name: mysql-group
  install: >-
    micromamba install -c conda-forge mysql-server (not MariaDB; put it first in PATH) and
    apt-get install libmariadb3 python3
  seed:
    - "{{mysqld}} --defaults-file=my.cnf --initialize-insecure --init-file={{dir}}/init.sql"
    - rm data/auto.cnf  # Each node needs its own UUID.
  command: "{{mysqld}} --defaults-file=my.cnf --plugin-load=group_replication.so --offline-mode {{flags}}"
  processes:
    - {name: operator, command: "/usr/bin/python3 -IS {{cwd}}/rejoin.py {{node}} {{hosts}}"}
  files:
    my.cnf: |
      [mysqld]
      datadir = {{dir}}/data
      server_id = {{id}}
      gtid_mode = ON
      enforce_gtid_consistency = ON
      relay_log = relay
      # Without this, a node cannot rejoin after a power cut has damaged its unsynced relay log.
      relay_log_recovery = ON
      skip_name_resolve
      group_replication_consistency = {{consistency}}
      loose_group_replication_group_name = aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa
      loose_group_replication_local_address = {{address}}:33061
      loose_group_replication_group_seeds = {{peers}}
      # A node without a majority leaves the group, and rejects clients until the operator has rejoined it.
      loose_group_replication_start_on_boot = OFF
      loose_group_replication_autorejoin_tries = 0
      loose_group_replication_exit_state_action = OFFLINE_MODE
      loose_group_replication_member_expel_timeout = 0
      loose_group_replication_unreachable_majority_timeout = 2
      loose_group_replication_recovery_reconnect_interval = 1
      loose_group_replication_components_stop_timeout = 10
      # The remaining settings only make a run cheaper.
      loose_group_replication_ssl_mode = DISABLED
      loose_group_replication_recovery_use_ssl = OFF
      tls_version = ''
      auto_generate_certs = OFF
      caching_sha2_password_auto_generate_rsa_keys = OFF
      sha256_password_auto_generate_rsa_keys = OFF
      log_error_suppression_list = MY-010069,MY-010284,MY-013595  # Warnings about those keys.
      mysqlx = OFF
      performance_schema = OFF
      innodb_buffer_pool_size = 16M
      innodb_log_buffer_size = 1M
      innodb_redo_log_capacity = 8M
      innodb_doublewrite_pages = 8
      innodb_log_writer_threads = OFF
      innodb_sync_spin_loops = 0
      innodb_use_native_aio = OFF
    init.sql: |
      CREATE USER admin, app;
      GRANT ALL ON *.* TO admin;
      GRANT ALL ON ordeal.* TO app;
      CREATE DATABASE ordeal;
      CREATE TABLE ordeal.kv (k int PRIMARY KEY, v longtext);
  vars:
    mysqld: mysqld
    consistency: BEFORE
    flags: []
    hosts: {each: "{{node}}"}
    peers: {each: "{{address}}:33061", join: ","}
  commands:
    # Clients and faults wait until the group has formed.
    await-group: {command: "true", when: ready}
  ready: This server was declared online
  # Otherwise the node would wait for 30 to 60 s. "Old incarnation" means that a node has crashed
  # while joining. It counts for the quorum but is in no view, so a group of one would block forever.
  restart_on: The member will now leave the group|The member was unable to join the group|Old incarnation found
  roles: {leader: working as primary member, follower: working as secondary member}
  client: {type: mysql, connect: user=app;database=ordeal}
  timeout: 6s
  shortest_timeout: 2s
  # The quorum is a majority of the last view. After a disk error, a node needs an operator.
  survives: {needs_everyone_back: true, disk_errors: false}
  cost: {boot: 500ms}

cluster: {nodes: 3}
workload: {isolation: [strict-serializable]}
run: {duration: 30s, waive: [not-served]}  # Only the primary accepts writes.
