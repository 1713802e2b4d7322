# expect: 6:5: cluster: found one value; accepted: a mapping with the keys group, ...
# expect: 7:43: "log" is not a known earlier group; accepted: none
scenario: 1
name: bad
cluster:
  - log
  - {group: count, protocol: counter, on: log, app: register}
run: {duration: 10s}
