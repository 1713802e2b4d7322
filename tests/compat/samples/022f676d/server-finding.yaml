# n1 completed c1's operation 1, write k0 = 1 (event 6 at 0.300 s), then n1 completed c1's operation
# 2, read k0, invoked at 0.900 s, with result null (event 13 at 0.900 s): no order of the operations
# on k0 is consistent with both the sequential model and real time (Herlihy and Wing 1990)
# Finding: server/linearizability/not-linearizable
# From volatile.yaml, seed 1, minimized from 27 to 20 events.
#    0.000000       0  ## n1 notes: ready for requests
#    0.011000       2  ## n1 notes: command create succeeded
#    0.300020       5  c1  -> n1  request            operation 1: write k0 = 1
#    0.300114       6  n1  -> c1  answer             operation 1: ok
#    0.400000       7  ## fault begins: run backup n1
#    0.400000       7  ## fault ends: run backup n1
#    0.400000       8  ## n1 notes: command backup succeeded
#    0.500000       9  ## n1 notes: lost the unsynced creation of /node/data/k0
#    0.500000       9  n1         CRASHED            power cut
#    0.500000       9  ## fault begins: power_cut n1
#    0.600000      10  ## fault ends: power_cut n1
#    0.600000      10  n1         BOOTED             restart
#    0.600000      10  ## n1 notes: ready for requests
#    0.900060      12  c1  -> n1  request            operation 2: read k0
#    0.900158      13  n1  -> c1  answer             operation 2: returned null
#    1.000000      13  ## heal: all
#    1.275064      14  c1  -> n1  request            operation 3: write k0 = 3
#    1.275082      15  n1  -> c1  answer             operation 3: ok
#    3.200041      16  c1  -> n1  request            operation 4: write k0 = 4
#    3.200139      17  n1  -> c1  answer             operation 4: ok
#    3.750131      19  c1  -> n1  request            operation 5: read k0
#    3.750161      20  n1  -> c1  answer             operation 5: returned 4
#    3.818750      20  ## linearizability is violated: n1 completed c1's operation 1, write k0 = ...
# Minimization stopped early, so the failure may need less. Run `ordeal shrink` on this file.
scenario: 1
name: volatile-1
directory: [.., "{{cwd}}"]
shows: A register in /run does not survive a power cut.
server:
  command: "sh -c \"echo serving; sleep 1000\""
  files:
    client.sh: |
      while read -r line; do
        id=${line#*\"msg_id\":} type=${line#*\"type\":\"} value=null
        case $type in
        write*) value=${line#*\"value\":}; echo "${value%%[!0-9]*}" >/run/k0 ;;
        esac
        [ ! -s /run/k0 ] || read -r value </run/k0
        echo "{\"type\":\"${type%%\"*}_ok\",\"in_reply_to\":${id%%[!0-9]*},\"value\":$value}"
      done
  commands:
    create:
      command: mkdir -p data
      when: ready
    backup: cp /run/k0 data
    verify:
      command: ls data
      when: settled
      fails_on: error
  ready: serving
  client:
    type: program
    command: sh client.sh
    operations: [read, write]
  timeout: 100ms
  time_wait: true
cluster:
  nodes: 1
  app: register
network:
  default:
    latency: uniform(12us, 110us)
disk:
  sync: uniform(65us, 740us)
workload:
  clients: 1
  backoff: uniform(20500us, 61500us)
  keys: 1
  timeout: 1300ms
  random_server: true
  script:
    - {at: 300ms, client: c1, asks: n1, to: write k0}
    - {at: 900ms, client: c1, asks: n1, to: read k0}
  kill_on_timeout: true
run:
  duration: 1s
  safety_only: true
  probe_keys: 0
faults:
  - {at: 400ms, run: n1, command: backup}
  - {at: 500ms, power_cut: n1, for: 100ms}
expect:
  - safe
  - linearizable
plots: []
regression:
  finding: server/linearizability/not-linearizable
  release: 1.10.0
  nearby_runs: 20
  timeout: 1100ms
  source: volatile.yaml
  wider_budget: 2760
  original: {scenario: 1, name: volatile, cluster: {nodes: 1, app: register}, network: {default: {latency: "uniform(12us, 110us)"}}, disk: {sync: "uniform(65us, 740us)"}, workload: {clients: 1, backoff: "uniform(20500us, 61500us)", keys: 1, timeout: 1300ms, random_server: true, script: [{at: 300ms, client: c1, asks: n1, to: write k0}, {at: 900ms, client: c1, asks: n1, to: read k0}], kill_on_timeout: true}, run: {duration: 1s, quiet_after_heal: true, first_operation: read, probe_keys: 16}, faults: [{at: 400ms, run: n1, command: backup}, {at: 500ms, power_cut: n1, for: 100ms}]}
host_files:
  - 0f8921bfdc28437b /etc/locale.alias
  - 86fdedf2113b3df4 /usr/bin/cp
  - 89a31afea8c3597a /usr/bin/dash
  - 20e5f37c056af2b6 /usr/bin/ls
  - 452ba9b9b08085fd /usr/bin/mkdir
  - 2e2df828e1b4208d /usr/bin/sleep
  - a4fa25e833e2c296 /usr/lib/locale/C.utf8/LC_ADDRESS
  - 2e11ba195a1b609a /usr/lib/locale/C.utf8/LC_COLLATE
  - f5ef3eb6404cbb21 /usr/lib/locale/C.utf8/LC_CTYPE
  - 6e1ed4918c1b55f9 /usr/lib/locale/C.utf8/LC_IDENTIFICATION
  - 29720c139319fc40 /usr/lib/locale/C.utf8/LC_MEASUREMENT
  - b1c3dbd31653f03f /usr/lib/locale/C.utf8/LC_MESSAGES/SYS_LC_MESSAGES
  - 18fdd8254e694d08 /usr/lib/locale/C.utf8/LC_MONETARY
  - e4a3ccdd68673e25 /usr/lib/locale/C.utf8/LC_NAME
  - 2d7b910f5582d781 /usr/lib/locale/C.utf8/LC_NUMERIC
  - b5a0a1318e9b65a0 /usr/lib/locale/C.utf8/LC_PAPER
  - 7a76c42d2f78a71f /usr/lib/locale/C.utf8/LC_TELEPHONE
  - 22dc167bde7a572a /usr/lib/locale/C.utf8/LC_TIME
  - 0f42f5486a2b970f /usr/lib/x86_64-linux-gnu/gconv/gconv-modules.cache
  - 3afd16feb2f07d09 /usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2
  - 7600f89bd10fbd2e /usr/lib/x86_64-linux-gnu/libacl.so.1.1.2301
  - 481b50e772a8eb62 /usr/lib/x86_64-linux-gnu/libattr.so.1.1.2501
  - 964098e82b64475f /usr/lib/x86_64-linux-gnu/libc.so.6
  - b94a842d4fc7a93b /usr/lib/x86_64-linux-gnu/libpcre2-8.so.0.11.2
  - f3be285dc16be35e /usr/lib/x86_64-linux-gnu/libselinux.so.1
  - b81dfe358704be11 /var/lock
  - 548b96a126441a45 /var/run
