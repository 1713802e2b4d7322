# go-dqlite 1.11.5 has this bug.
#
# A new node removes its file `join` after the leader has added it. After a kill in between, it
# requests that change again, and the leader responds with `server ID already in use`.
scenario: 1
name: dqlite-repeated-join
shows: A dqlite node retries forever after a kill at the end of its join.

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

cluster: {nodes: 2}
workload: {clients: 1, rate: 1/s, arrival: constant}
run: {duration: 5s}

faults:
  - {before: call unlink join, crash: n2, for: 100ms}
expect:
  - violation: {of: liveness, within: 1}
