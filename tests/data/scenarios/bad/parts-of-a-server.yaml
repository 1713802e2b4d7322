# expect: 6:19: parts: server does not support transactions; accepted: 0
scenario: 1
name: x
server: {command: sleep 1000, client: {type: program, command: cat, operations: [read, write]}}
cluster: {nodes: 1}
workload: {parts: 2, mix: {read: 50%, write: 50%}}
run: {duration: 1s}
