# expect: 8:23: file: only an unmodified server has files; remove this key
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 5, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, rot: n1, record: 1}
  - {at: 1s, rot: n1, file: log}
