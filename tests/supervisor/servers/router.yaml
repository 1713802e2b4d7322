# router.c in front of store.c, without faults. The tests add them, or let the fuzzer do so.
scenario: 1
name: sharded

server:
  vars: {bug: []}
  ports: {client: 8080}
  timeout: 200ms
  cost: {boot: 2ms, idle: 1ms}

cluster:
  - group: stores
    nodes: 2
    server:
      name: store
      command: ./store overwrite {{bug}}
      vars:
        hosts: {each: "{{node}}"}
      survives: {needs_everyone_back: true}
  - group: routers
    nodes: 2
    server:
      name: front
      command: ./router {{bug}} {{stores.hosts}}
      client:
        type: http
        read: {path: "/{{key}}"}
        write: {path: "/{{key}}", body: "{{value}}"}

run: {duration: 2s}
