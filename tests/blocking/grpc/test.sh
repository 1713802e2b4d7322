#!/bin/sh
# Tests that gRPC's calls succeed, and that runs with crashes repeat exactly. ../oracle/network/raw.go
# has the system calls of versions that are newer than Debian's.
#
#     tests/blocking/grpc/test.sh ORDEAL DIRECTORY OVERLAY_COMMAND...
set -eux
ordeal=$(realpath "$1") directory=$2
shift 2
export ORDEAL_EXEC_TIMEOUT=300
rm -rf "$directory"
mkdir -p "$directory"
"$@" build -o "$directory/node" -buildvcs=false ./tests/blocking/grpc
cd "$directory"

cat >crashes.yaml <<'END'
scenario: 1
name: grpc
cluster: {exec: ./node, nodes: 2, app: register}
workload: {clients: 0}
run: {duration: 3s, safety_only: true, seeds: 1}
faults:
  - {at: 505ms, crash: n1, for: 100ms}
expect: [safe]
END

"$ordeal" run crashes.yaml --no-plots --jobs 1 --trace
for node in n1 n2; do
	grep "$node notes: caller 11 got" out/latest/trace.txt | tail -n 1 | grep 'got SERVING'
done
"$ordeal" fuzz crashes.yaml --jobs 1 --runs 20 --db library.db
ORDEAL_LIBRARY=off "$ordeal" fuzz crashes.yaml --jobs 1 --runs 20 --db process.db
[ "$(sqlite3 library.db "ATTACH 'process.db' AS other;
	SELECT count(*) FROM runs JOIN other.runs USING (run, verdict, fingerprint)")" = 20 ]
