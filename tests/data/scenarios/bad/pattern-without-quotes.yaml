# expect: 6:34: invalid YAML: * starts an alias; accepted: a value in quotes, as in "*.wal"
scenario: 1
name: x
server: {command: sleep 1000}
run: {duration: 1s}
faults: [{at: 0s, rot: n1, file: *.wal}]
