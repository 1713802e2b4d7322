# observer.c without faults. The tests add them.
scenario: 1
name: observer

server:
  name: observer
  command: ./observer {{mode}}
  vars: {mode: syncs}
  timeout: 100ms

cluster: {nodes: 1}
workload: {clients: 0}
run: {duration: 1s, seeds: 1..1}
expect: [safe]
