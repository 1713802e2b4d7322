# store.py without faults. `bug` lists its defects, and `dies_on` the arguments of relay.py.
scenario: 1
name: mock
directory: .
server:
  command: /usr/bin/python3 -IS {{cwd}}/store.py {{bug}}
  vars: {bug: [], dies_on: []}
  ports: {client: 7000}
  client: {type: program, command: "/usr/bin/python3 -IS {{cwd}}/relay.py {{dies_on}}"}
  timeout: 200ms
  survives: {disk_errors: false}
cluster: {nodes: 1}
workload: {clients: 3, rate: 40/s, arrival: poisson, timeout: 1s}
run: {duration: 4s}
