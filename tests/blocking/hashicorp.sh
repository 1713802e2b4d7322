#!/bin/sh
# Tests the adapter for hashicorp/raft: its features work, runs repeat exactly, and fuzzing finds the
# planted bug. The library has bugs of its own, so a search without it need not pass.
#
#     tests/blocking/hashicorp.sh ORDEAL ADAPTER DIRECTORY
set -eux
ordeal=$(realpath "$1")
adapter=$(realpath "$2")
rm -rf "$3"
mkdir -p "$3"
cd "$3"
ln -s "$adapter" hashicorp

cat >tour.yaml <<'END'
scenario: 1
name: tour
cluster:
  exec: ./hashicorp
  nodes: 4
  voters: 3
  app: kv
  options: {timeout: 1s, snapshot: 20, trailing_logs: 10, fast_heartbeats: false, reads: verify}
network: {mode: connections, default: {latency: "uniform(1ms, 5ms)"}}
disk: {sync: 2ms}
workload: {clients: 4, rate: 20/s, arrival: poisson, keys: 1, timeout: 5s, random_server: true,
  backoff: 200ms, mix: {get: 50%, put: 50%}}
# VerifyLeader counts responses to earlier requests: see the adapter's README.
run: {duration: 20s, heal: 20s, warmup: 0s, seeds: 1, waive: [read-without-quorum]}
faults:
  - {at: 5s, crash: n4, for: 5s}
  - {at: 6s, reconfigure: [n1]}
  - {at: 10s, reconfigure: [n1]}
  - {at: 14s, reconfigure: [n1, n2, n3]}
  - {at: 16s, transfer: n2}
expect: [safe, linearizable, live]
END

# A traced run is repeated with a process for each boot, and the two must agree.
"$ordeal" run tour.yaml --no-plots --trace
for line in 'pipelining replication' 'n4 notes: .*Installed remote snapshot' \
	'command=DemoteVoter' 'command=Add' 'n2 notes: .*election won'; do
	grep -q "$line" out/latest/trace.txt
done

"$ordeal" fuzz --exec ./hashicorp --bug hashicorp.no-fsync --runs 5 --jobs 1 --fail-fast \
	--set cluster.nodes=3 --set cluster.voters=3 --findings-exit 0 --shrink-budget 1
"$ordeal" run found/*.yaml --exec ./hashicorp --no-plots | grep 'violated follower-match'
