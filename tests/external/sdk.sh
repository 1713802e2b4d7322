#!/bin/sh
# Tests the project that `ordeal init` creates for Go, Rust or Java, and then the whole SDK.
#
#     tests/external/sdk.sh ORDEAL go|rust|java DIRECTORY
set -eux
# shellcheck source=/dev/null
. tests/external/toolchains.sh
ordeal=$(realpath "$1")
tour=$(realpath tests/external/tour)
invariants=$(realpath tests/invariants/programs)
mistakes=$(realpath tests/external/java)
case $2 in
go) source=node.go program=build/node tour_source=tour.go tickets=tickets.go ;;
rust) source=src/main.rs program=target/debug/node tour_source=tour.rs tickets=tickets.rs ;;
java) source=src/Replica.java program=build/node tour_source=Tour.java tickets=Tickets.java ;;
esac

# Runs a command, which must exit with the status $1 and print the text $2.
expect() {
	status=$1 text=$2
	shift 2
	"$@" >output.txt 2>&1 && actual=0 || actual=$?
	cat output.txt
	[ "$actual" = "$status" ] && grep -qF -- "$text" output.txt
}

# Replaces the project's protocol with the file $1. In Java, that also names the main class.
use() {
	case $1 in *.java)
		rm "$source"
		source=src/${1##*/}
		sed -i "s/^MAIN .*/MAIN := $(basename "$1" .java)/" Makefile
		;;
	esac
	cp "$1" "$source"
}

rm -rf "$3"
"$ordeal" init "$3" --language "$2"
cd "$3"
# Only the level `all` builds Rust with the template's own profile.
[ "$2" != rust ] || [ "${TEST_LEVEL-}" = all ] || share_crates "$PWD"
expect 0 'no findings' make test FUZZ_RUNS="${FUZZ_RUNS:-$(by_level 5 20)}"
RUN_FLAGS=$(by_level '--no-plots --seed 1' '') FUZZ_FLAGS=$(by_level '--fail-fast --shrink-budget 1' '')
export RUN_FLAGS FUZZ_FLAGS
expect 2 'violated persist-before-send' make run BUG=replicated-log.no-fsync
expect 2 'violated primary-syncs-first' make run BUG=replicated-log.sends-unsynced
expect 1 'violated' "$ordeal" run scenario.yaml --no-plots --bug replicated-log.reads-from-backup \
	--set workload.random_server=true
expect 1 'This program is an Ordeal node' "$program" 3<&- 4>&-
expect 0 'all runs are identical' make changes BASE=. CHANGES_FLAGS='--no-plots --seeds 1..2'
expect 0 'PASS: no findings' make fuzz BASE=. FUZZ_RUNS="$(by_level 5 200)"

# A quorum of one: the primary commits the highest index that any node has stored.
sed -i -e 's|stored\[len(stored)/2\]|stored[0]|' \
	-e 's|stored\[(stored.length - 1) / 2\]|stored[stored.length - 1]|' \
	-e 's|stored\[(stored.len() - 1) / 2\]|stored[stored.len() - 1]|' "$source"
expect 2 'violated commit-durable' make test
expect 2 'commit-durable' make fuzz FUZZ_RUNS=3

# An invalid effect is a finding with its source line.
sed -i '/[sS]end(.*"Ack"/s/"Ack"/"Nack"/' "$source"
expect 2 'protocol-crashed' make run
grep -q "$(basename "$source"):$(sed -n '/"Nack"/=' "$source"))*: .*Nack" out/latest/verdict.json

python3 "$tour/../calls.py" "$ordeal" write "$2" >"$source"
make node
python3 "$tour/../calls.py" "$ordeal" check --exec "$program"

use "$tour/$tour_source"
# The tour imports the Go SDK by its earlier name.
[ "$2" != go ] || sed -i 's|ordeal.invalid/ordeal|ordeal|' go.mod
make node
ln -s "$program" tour
python3 "$tour/compare.py" "$ordeal" ./tour

expect 1 'planted panic' "$ordeal" run "$tour/tour.yaml" --no-plots --bug tour.panics
grep -q "$(basename "$source")" out/latest/node-stderr.txt
grep -q " n[0-9]  *printed: .*$(basename "$source")" out/latest/trace.txt
[ "$2" = java ] || grep -q ' 0  n2  *printed: an unfinished line$' out/latest/trace.txt
# The report has the place of the panic, and the ID has a hash of its function.
grep -q "$(basename "$source"):[0-9]*)*: [a-zA-Z.: ]*planted panic" out/latest/verdict.json
grep -qE 'assertion-failed/[0-9a-f]{8}\.[0-9a-f]{6}"' out/latest/verdict.json

use "$invariants/sdk/$tickets"
make node
"$invariants/check.sh" "$ordeal" --exec "$program"
expect 1 'the invariant unique-tickets panicked' "$ordeal" run "$invariants/tickets.yaml" \
	--exec "$program panics"

if [ "$2" = java ]; then
	use "$mistakes/Mistakes.java"
	make node
	"$mistakes/check.sh" "$ordeal" "$program"
fi
