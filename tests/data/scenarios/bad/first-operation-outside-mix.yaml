# expect: 5:38: "cas" is not a known operation of workload.mix; accepted: read, write
scenario: 1
name: a
cluster: {protocol: raft, nodes: 3, app: register}
run: {duration: 1s, first_operation: cas}
workload: {mix: {read: 50%, write: 50%}}
