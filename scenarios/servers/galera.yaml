# The starting point for fuzzing MariaDB with Galera. It leaves the transactions and the faults to the
# fuzzer.
#   ordeal fuzz servers/galera
#   ordeal fuzz servers/galera --set server.vars.flags=--innodb-flush-log-at-trx-commit=0
#   ordeal fuzz servers/galera --set 'workload.isolation=[strong-snapshot-isolation]'
scenario: 1
name: galera
shows: Three unmodified MariaDB servers with Galera provide snapshot isolation. As a frame for fuzzing, it leaves faults and load to the fuzzer.

server:
  name: galera
  install: apt-get install mariadb-server galera-4
  seed:
    - >-
      mariadb-install-db --defaults-file=/node/my.cnf --wsrep-on=OFF --skip-test-db
      --auth-root-authentication-method=normal
    - ./seed.sh
  setup: cp gvwstate.dat data
  command: ./start.sh {{flags}}
  files:
    my.cnf: |
      [mariadbd]
      datadir = /node/data
      skip_name_resolve
      binlog_format = ROW
      innodb_autoinc_lock_mode = 2
      innodb_buffer_pool_size = 16M
      innodb_log_file_size = 4M
      innodb_snapshot_isolation = ON
      innodb_use_native_aio = OFF
      wsrep_on = ON
      wsrep_slave_threads = 4
      wsrep_provider = /usr/lib/libgalera_smm.so
      wsrep_cluster_address = gcomm://{{peers}}
      wsrep_node_address = {{address}}
      wsrep_provider_options = "gcache.size={{gcache}}; gcache.page_size=1M; pc.wait_prim=no; {{timeouts}}"
      socket = /tmp/mysql.sock
    # All nodes start from one cluster state, so that they need no state transfer at first.
    seed.sh: |
      #!/bin/sh
      echo 'SHUTDOWN;' > /tmp/init.sql
      exec mariadbd --defaults-file=/node/my.cnf --wsrep-new-cluster --init-file=/tmp/init.sql
    # The last primary component. Galera restores it once all its members run, so that no node has to
    # bootstrap the cluster. It does the same after a crash of all nodes.
    gvwstate.dat: |
      my_uuid: {{uuid}}
      #vwbeg
      view_id: 3 {{n1.uuid}} 1
      bootstrap: 0
      {{members}}
      #vwend
    # Like Debian's service, it passes the position that InnoDB has recovered, and exits if recovery
    # fails. Without a position, the node with the latest commit could be overwritten by a state
    # transfer. The script restarts a node that aborts on purpose because its donor has left, or that
    # the watchdog kills. Any other exit is a violation.
    start.sh: |
      #!/bin/bash
      set -o pipefail
      server=(mariadbd --defaults-file=/node/my.cnf "$@")
      position=
      if grep -q '^seqno: *-1' data/grastate.dat; then
        log=$("${server[@]}" --wsrep-recover 2>&1) || { status=$?; echo "$log"; exit $status; }
        position=$(sed -n 's/.*Recovered position: *//p' <<< "$log")
      fi
      "${server[@]}" ${position:+--wsrep-start-position=$position} 2>&1 |
        tee /run/server.log >(./watchdog.sh)
      status=$?
      [ $status = 137 ] || grep -qi 'need to abort' /run/server.log || exit $status
      sleep 1
      exec "$0" "$@"
    # Crashes can leave no primary component, and Galera then needs an operator. If all nodes stay in
    # one non-primary component for 5 s, each restarts with the first gvwstate.dat. Galera restores
    # that component only with all nodes, and from the most advanced state. `pc.bootstrap` is no
    # alternative: a restarted server accepts no connection before it is in a primary component.
    watchdog.sh: |
      #!/bin/bash
      exec < <(grep --line-buffered -oE 'as process [0-9]+|memb_num = [0-9]+|Received NON-PRIMARY')
      while read -r $timeout line; status=$?; [ $status = 0 ]; do
        timeout=
        case $line in
          as*) server=${line##* } ;;
          memb_num*) members=${line##* } ;;
          *) [ "$members" = {{nodes}} ] && timeout=-t5 ;;
        esac
      done
      [ $status -gt 128 ] || exit 0
      echo 'watchdog: all nodes are non-primary; restarting with the first gvwstate.dat'
      kill -KILL $server
      ln -f gvwstate.dat data
  vars:
    peers: {each: "{{address}}", join: ","}
    uuid: "0000000{{id}}-0000-1000-8000-00000000000{{id}}"
    members: {each: "member: {{uuid}} 0", join: "\n"}
    # A fifth of the defaults.
    timeouts: >-
      evs.keepalive_period=PT0.2S; evs.inactive_check_period=PT0.1S; evs.join_retrans_period=PT0.2S;
      evs.suspect_timeout=PT1S; evs.inactive_timeout=PT3S; evs.install_timeout=PT1.5S
    # A node that has missed more than its donor's cache holds gets a full state transfer.
    gcache: {n1: 4M, default: 32K}
    flags: []
  commands:
    rebuild-table: mariadb --no-defaults -S /tmp/mysql.sock -u root -e 'ALTER TABLE ordeal.kv FORCE'
    # Takes the node out of flow control and pauses its replication, as a backup does.
    lock-tables: mariadb --no-defaults -S /tmp/mysql.sock -u root -e 'FLUSH TABLES WITH READ LOCK; DO SLEEP(0.2)'
  ready: Synchronized with group, ready for connections
  client: {type: mysql, isolation: repeatable-read}
  timeout: 3s
  shortest_timeout: 1s
  # The quorum is a majority of the last primary component, which may be any of the nodes. After a
  # disk error, a node leaves the cluster and needs an operator.
  survives: {needs_everyone_back: true, disk_errors: false}
  cost: {boot: 200ms, event: 300us}

cluster: {nodes: 3}
workload: {isolation: [snapshot-isolation]}
run: {duration: 10s}
