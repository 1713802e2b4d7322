# go-dqlite 1.11.5 has this bug.
#
# The first node writes its Raft metadata, and then the log segment with the initial membership.
# After a kill in between, it restarts without that segment, and does not write it again.
scenario: 1
name: dqlite-no-first-leader
shows: A new dqlite cluster never gets a leader after a kill before its first log segment.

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
  - {before: call rename tmp-*, crash: n1, for: 100ms}
expect:
  - violation: {of: liveness, within: 1}
