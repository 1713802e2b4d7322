# go-dqlite 1.11.5 has this bug.
#
# A new node writes `info.yaml`, and then `cluster.yaml`. It refuses to start with only one of them.
scenario: 1
name: dqlite-partial-setup
shows: A dqlite node cannot start again after a kill between its first two files.

server:
  name: dqlite
  install: apt-get install go-dqlite
  command: dqlite-demo --api 0.0.0.0:8001 --db {{address}}:9001 --dir data --verbose {{join}}
  vars:
    join: {n1: [], default: "--join={{n1.address}}:9001"}
  ports: {client: 8001}
  client:
    type: http
    read: {path: "/k{{key}}", missing: "^200 Error: sql: no rows", ok: "^200 [0-9]"}
    write: {path: "/k{{key}}", body: "{{value}}", ok: "^200 done"}
  timeout: 6s

cluster: {nodes: 1}
workload: {clients: 1, rate: 1/s, arrival: constant}
run: {duration: 5s}

faults:
  - {before: call rename cluster.yaml, crash: n1, for: 100ms}
expect:
  - violation: {of: protocol-crashed, within: 1}
