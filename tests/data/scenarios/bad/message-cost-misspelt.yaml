# expect: 9:5: "AppendEntry" is not a known kind of message; accepted: clients, nodes, ...
# expect: 10:15: unknown key "receive" in process.messages.KIND; accepted: service, bandwidth, send, send_bandwidth
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 3, app: kv}
run: {duration: 10s}
process:
  messages:
    AppendEntry: {service: 1ms}
    clients: {receive: 1ms}
