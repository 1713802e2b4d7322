# expect: 11:14: unknown key "kill" in faults; did you mean "crash"?
# expect: 11:24: unknown key "duration" in faults; did you mean "for"?
# expect: 12:14: unknown key "disk-full" in faults; did you mean "full_disk"?
# expect: 14:26: "split" is not a known fault kind; accepted: crash, ...; did you mean "partition"?
# expect: 14:36: "suspend" is not a known fault kind; accepted: as above; did you mean "pause"?
scenario: 1
name: bad
cluster: {protocol: raft, nodes: 3, app: kv}
run: {duration: 10s}
faults:
  - {at: 1s, kill: n1, duration: 1s}
  - {at: 2s, disk-full: n1}
nemesis:
  - {every: 1s, choose: {split: 1, suspend: 1}}
