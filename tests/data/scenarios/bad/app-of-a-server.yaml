# expect: 5:26: app: server does not support "bank"; accepted: kv, register
scenario: 1
name: x
server: {command: sleep 1000, client: {type: program, command: cat, operations: [read, write]}}
cluster: {nodes: 1, app: bank}
workload: {mix: {read: 100%}}
run: {duration: 1s}
