scenario: 1
name: outage
server:
  command: redis-server --save '2 1'
  commands: {snapshot: redis-cli -e BGSAVE SCHEDULE}
  ports: {client: 6379}
  ready: Ready to accept connections
  client: {type: redis}
  timeout: 500ms
cluster: {nodes: 1}
workload: {clients: 1, script: [{at: 50ms, client: c1, asks: n1, to: write k0}]}
run: {duration: 4s}
nemesis: []
faults:
  - {at: 3500ms, full_disk: n1, for: 100ms}
  - {at: 3550ms, run: n1, command: snapshot}
