# The starting point for fuzzing Consul's key-value store.
#   ordeal fuzz servers/consul
#   ordeal fuzz servers/consul --set server.vars.reads=stale
#   ordeal fuzz servers/consul --set server.vars.node_id='[]'
# Debian has no Consul. Get it from conda-forge, and add it to PATH or set server.vars.consul:
#   micromamba create -p ~/consul -c conda-forge consul
#   ordeal run servers/consul --set server.vars.consul=$HOME/consul/bin/consul
scenario: 1
name: consul
shows: Three unmodified Consul servers without faults. As a frame for fuzzing, it leaves faults and load to the fuzzer.

server:
  name: consul
  install: micromamba install -c conda-forge consul
  command: >-
    {{consul}} agent -server -node {{node}} -data-dir data -bind {{address}} -client 0.0.0.0
    -bootstrap-expect {{nodes}} {{join}} {{node_id}} -config-file consul.json
  files:
    # Autopilot would remove a server that is down, without Ordeal's knowledge.
    consul.json: |
      {"disable_update_check": true, "performance": {"raft_multiplier": 1}, "retry_interval": "1s",
       "autopilot": {"cleanup_dead_servers": false}}
  vars:
    consul: consul
    reads: consistent
    # Consul does not sync a generated ID, and cannot start if a power cut damages it.
    node_id: -node-id=00000000-0000-0000-0000-00000000000{{id}}
    join: {others: "-retry-join={{address}}"}
  commands:
    # Unlike a running cluster, the bootstrap needs all servers, so faults wait for its end.
    await-bootstrap: {command: "{{consul}} kv put bootstrapped yes", when: ready}
    snapshot: "{{consul}} snapshot save backup"
  ports: {client: 8500}
  roles:
    leader: entering leader state
    candidate: entering candidate state
    follower: entering follower state
  client:
    type: http
    read:
      path: "/v1/kv/k{{key}}?{{reads}}"
      value: '"Value": ?"([^"]*)"|"Value": ?null'  # An empty value is null.
      encoding: base64
      version: '"ModifyIndex": ?([0-9]+)'
    write: {path: "/v1/kv/k{{key}}", body: "{{value}}"}
    cas: {path: "/v1/kv/k{{key}}?cas={{version}}", body: "{{value}}", mismatch: "^200 false"}
  timeout: 2s

cluster: {nodes: 3}
run: {duration: 15s}
