# Every key of the section `server`, off its default.
scenario: 1
name: every-server-key
directory: ..
server:
  name: store
  command: ./start.sh --id {{id}} "two words" {{flags}}
  install: apt-get install store
  first_boot: --bootstrap
  join_boot: [--join, "{{n1.address}}"]
  commands:
    compact: store-admin compact
    create: {command: store-admin create, when: ready, target: [n1, n2], timeout: 20s}
    clean: {command: store-admin locks, when: settled, fails_on: held}
    add: {command: "store-admin add {{member.address}}", performs: admit}
  upgrade: [store-2, --peers, "{{peers}}"]
  env: {MODE: "test {{node}}"}
  files:
    start.sh: |
      #!/bin/sh

      exec store "$@"
    conf/id: "{{index}}"
  seed: store --generate-keys
  setup: [store --format, [sh, -c, "echo {{dir}} >path"]]
  processes:
    - {name: agent, command: agent, upgrade: agent-2, env: {PORT: "{{ports.peer}}"}, nodes: [n1, n3]}
  vars:
    flags: {n1: [--first], default: []}
    peers: {others: "{{node}}={{address}}", join: ","}
    lines: {each: "{{node}}", join: "\n"}
  ports: {client: 8000, peer: 8001}
  ready: ^listening
  roles: {leader: "leader ([0-9]+)", follower: follower, candidate: candidate}
  applied: {index: "applied ([0-9]+)", digest: "digest (.+)"}
  client:
    type: http
    read: {path: "/{{key}}"}
    write: {path: "/{{key}}", body: '{"value":{{value}}}'}
  timeout: 5s
  shortest_timeout: 1s
  file_system: posix
  split_reads: false
  time_wait: false
  allow_child_crashes: true
  allow_races: true
  sample_stalls: false
  assertions: true
  replaces_slow_leader: true
  exit_within: 1s
  restart_on: left the group
  survives:
    restart: true
    lost_unsynced: true
    forgets_on_restart: false
    wipe: true
    rot: true
    disk_errors: false
    partitions: true
    pauses: false
    delays: true
    clock_jumps: false
    clock_drift: false
    clock_skew: 0s
    dead_connections: 35s
    client_crashes: false
    needs_everyone_back: true
    needs_first_member: true
  cost: {event: 1ms, boot: 1s, idle: 100ms}
cluster: {nodes: 3}
workload: {timeout: 10s}
run: {duration: 30s}
faults:
  - {at: 5s, upgrade: n1}
  - {at: 10s, upgrade: n1, to: old}
  - {at: 11s, run: n1, command: compact}
  - {at: 11s, stalled_sync: n1, file: "*.wal", for: 1s}
  - {at: 11s, after: "site main.propose@lock2", stall: n2, for: 1s}
  - {at: 11s, read_error: n2, share: 10%, file: "data/*", for: 1s}
  - {at: 11s, metadata_error: n2, for: 1s}
  - {at: 11s, rot: n3, file: db, damage: flip, offset: 4096, bit: 0}
  - {at: 11s, rot: n3, damage: truncate, position: 12.5%}
  - {at: 11s, dead_connection: n1 -> n2, connection: 2, for: 1s}
  - {after: call accept 2380, reset_connection: n1 <-> rest}
  - {at: 12s, run: random, command: [sh, -c, "echo '{{node}}', #"]}
  - {at: 13s, before: call rename *.snap, nth: 2, where: n2, wait: 1ms, power_cut: n1, for: 1s, label: rack A}
  - {after: 'logged a: "b" \ #*', crash: n1, for: 1s}
nemesis:
  - {every: 1s, choose: {run: 1}, command: store-admin flush}
  - {every: 1s, choose: {rot: 1}, growing_files: 75%}
host_files:
  - 0123456789abcdef /usr/bin/store
