scenario: 1
name: volatile
shows: A register in /run does not survive a power cut.
server:
  command: sh -c "echo serving; sleep 1000"
  ready: serving
  timeout: 100ms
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
  client: {type: program, command: sh client.sh, operations: [read, write]}
  commands:
    create: {command: mkdir -p data, when: ready}
    backup: cp /run/k0 data
    verify: {command: ls data, when: settled, fails_on: error}
cluster: {nodes: 1}
workload:
  clients: 1
  keys: 1
  script:
    - {at: 300ms, client: c1, asks: n1, to: write k0}
    - {at: 900ms, client: c1, asks: n1, to: read k0}
faults:
  - {at: 400ms, run: n1, command: backup}
  - {at: 500ms, power_cut: n1, for: 100ms}
run: {duration: 1s}
plots: []
