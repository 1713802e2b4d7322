# MariaDB. With two nodes, n2 is a read-only replica.
scenario: 1
name: mariadb
server:
  seed: mariadb-install-db --no-defaults {{small}} --skip-test-db --auth-root-authentication-method=normal
  command: mariadbd --no-defaults {{small}} --skip-name-resolve --server-id={{id}} {{role}} {{flags}}
  vars:
    small: [--datadir=/node/data, --innodb-buffer-pool-size=16M, --innodb-log-file-size=4M, --innodb-use-native-aio=OFF]
    role: {n1: --log-bin=log, default: --read-only}
    flags: []
    sql:
      n1: CREATE USER app WITH MAX_USER_CONNECTIONS 2; GRANT ALL ON *.* TO app
      default: CHANGE MASTER TO master_host='n1', master_user='app', master_connect_retry=1; START SLAVE
  commands:
    prepare: {when: ready, target: all, command: [mariadb, --no-defaults, -uroot, -e, "{{sql}}"]}
  ready: "mariadbd: ready for connections"
  client: {type: mysql}
cluster: {nodes: 1}
run: {duration: 1s}
