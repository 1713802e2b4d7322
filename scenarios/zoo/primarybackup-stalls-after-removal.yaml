# A write waits for the crashed backup. No acknowledgement follows the change of the view.
scenario: 1
name: zoo-primarybackup-stalls-after-removal
shows: A primary removes its only backup, but commits the waiting write only with the next request.
cluster:
  - {group: views, protocol: raft, nodes: 1, app: views}
  - {group: store, protocol: primarybackup, nodes: 2, asks: [views], app: register}
workload:
  clients: 1
  arrival: constant
  rate: [{at: 0s, rate: 20/s}, {at: 1100ms, rate: 0/s}, {at: 11s, rate: 20/s}]
  mix: {write: 100%}
run: {duration: 12s}
faults:
  - {at: 1s, crash: follower}
bugs: [primarybackup.stalls-after-removal]
expect:
  - violation: {of: responsiveness, within: 1}
plots: []
