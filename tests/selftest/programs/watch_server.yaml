# watch_server.c, which the suite watch_workloads compiles into its working directory.
scenario: 1
name: runs

server:
  command: ./watch_server serve
  files: {log: ""}
  ready: ready
  client: {type: program, command: ./watch_server client none}
  workload: watches
  timeout: 200ms
  replica_lag: 6s
  survives: {disk_errors: false}

cluster: {nodes: 1}
