# expect: 11:32: unknown key "refuse" in server.client.write for http; did you mean "refused"?
scenario: 1
name: bad
cluster: {nodes: 3}
server:
  command: store
  client:
    type: http
    port: 8080
    read: {path: "/{{key}}"}
    write: {body: "{{value}}", refuse: ^503, path: "/{{key}}"}
run: {duration: 1s}
