# mesh.c without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: mesh

server:
  command: ./mesh {{node}} {{bug}}
  vars: {bug: none}
  ports: {client: 7000}
  client: {type: program, command: "./mesh {{node}}"}
  workload: g-set
  roles: {leader: now leading, follower: now following}
  timeout: 700ms
  replica_lag: 8s
  sample_stalls: false
  survives: {disk_errors: false}

cluster: {nodes: 3}
workload: {clients: 2, rate: 10/s, arrival: constant}
run: {duration: 3s}
