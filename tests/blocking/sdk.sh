#!/bin/sh
# Tests the project of `ordeal init --language go --blocking`, or the whole package with api/.
#
#     tests/blocking/sdk.sh ORDEAL template|api DIRECTORY
set -eux
# shellcheck source=/dev/null
. tests/external/toolchains.sh
ordeal=$(realpath "$1")
api=$(realpath tests/blocking/api)
# On a busy machine, the default timeout could make a search give up the library.
export ORDEAL_EXEC_TIMEOUT=300

# Runs a command, which must exit with the status $1 and print the pattern $2. A search must use
# the library.
expect() {
	status=$1 pattern=$2
	shift 2
	"$@" >output.txt 2>&1 && actual=0 || actual=$?
	cat output.txt
	tr -s ' \n' ' ' <output.txt >joined.txt
	[ "$actual" = "$status" ] && grep -q -- "$pattern" joined.txt &&
		! grep -q 'through pipes' joined.txt
}

run() { "$ordeal" run scenario.yaml --no-plots --jobs 1 "$@"; }
fuzz() { "$ordeal" fuzz --exec build/node --jobs 1 --shrink-budget 1 "$@"; }

# vote METHOD OPTION...: runs api/votes.go, in which the reply of this method is a promise.
vote() {
	method=$1
	shift
	echo '{scenario: 1, name: votes, cluster: {nodes: 3, app: register}, workload: {clients: 0},
  run: {duration: 1s, seeds: 1}, expect: [safe]}' >votes.yaml
	"$ordeal" run votes.yaml --exec "build/node $method" --no-plots --jobs 1 "$@"
}

test_template() {
	expect 2 'needs --language go or' "$ordeal" init other --language rust --blocking
	expect 2 'excludes --server' "$ordeal" init other --server --blocking
	expect 0 'no findings' make test FUZZ_RUNS="$(by_level 25 1000)" RUN_FLAGS=--no-plots
	expect 1 'violated commit-durable' run --seed 1 --bug replicated-log.no-fsync
	expect 1 'violated linearizability' run --seed 1 --bug replicated-log.reads-from-backup \
		--set workload.random_server=true
	expect 1 'blocked at the end of the run, on n1:.* goroutines .*propose' \
		run --seed 1 --bug replicated-log.forgets-unlock
}

test_api() {
	go run ordeal.invalid/blocking/overlay vet . ordeal.invalid/blocking/...
	rm node.go
	cp "$api"/*.go .
	go env GOVERSION | grep "^go$(sed -n 's/^go //p' go.mod)"
	go mod vendor
	go vet .
	expect 1 'blocking.Serve: build this program with' go run -buildvcs=false .
	make lint node
	expect 0 'PASS: ' run --seed 1 --bug api.contract --trace --set network.default.loss=0%
	grep -q 'n3 .*the contract holds' out/latest/trace.txt
	# No node learns of these losses from the network. The crash makes the nodes dial again.
	for type in Open Window Data; do
		expect 0 'PASS: ' run --seed 1 --set "faults=[{at: 1s, crash: n1, for: 100ms},
			{at: 1s, drop: all -> all, type: Stream$type, for: 1s}]"
	done
	expect 0 'no findings' fuzz --runs "$(by_level 40 1000)"

	expect 0 'PASS: ' vote Vote
	expect 1 'violated persist-before-send' vote Vote --bug votes.no-fsync
	expect 0 'PASS: ' vote Other --bug votes.no-fsync
	expect 2 '"Missing" is in Program.Promises' vote Missing

	expect 1 'blocked inside Atomic' run --seed 1 --bug api.blocks
	expect 1 'stack overflow in main.recurse' run --seed 1 --bug api.recurses
	expect 1 'or a package variable' run --seed 1 --bug api.shares
	expect 1 'main.boot (main.go:[0-9]*): planted panic.*seen in 10 of 10 runs' \
		fuzz scenario.yaml --runs 10 --bug api.panics --found panics
	expect 3 'reply-too-large.*seen in [0-9]* of 12 runs' fuzz scenario.yaml --runs 12 --bug api.floods
	expect 0 'PASS: ' run --seed 1 --bug api.paces
}

rm -rf "$3"
"$ordeal" init "$3" --language go --blocking
cd "$3"
case $2 in
template) test_template ;;
api) test_api ;;
*) exit 2 ;;
esac
