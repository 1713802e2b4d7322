scenario: 1
name: counts
cluster: {exec: sh counts.sh, nodes: 3, app: register}
workload: {clients: 1, starts: 100ms}
run: {duration: 1s, seeds: 1}
