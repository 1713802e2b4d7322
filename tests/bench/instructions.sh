#!/bin/sh
# Counts the instructions per event with callgrind: of `ordeal run` for each file of scenarios/, and
# of fuzzing Raft.
#
#     instructions.sh check ORDEAL FILE.tsv [TEXT]
#     instructions.sh update ORDEAL
#
# "check" appends the counts to FILE.tsv, and fails if one exceeds its value in instructions.tsv by
# more than 2%. TEXT selects benchmarks. "update" stores the counts there. A value applies only to
# its platform: the target and version of the compiler CC, and the flags FLAGS.
set -eu
export LC_ALL=C

action=$1 ordeal=$2 table=${3-} selection=${4-}
here=$(dirname "$0")
values=${VALUES:-$here/instructions.tsv}
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT

CC=${CC:-cc}
# shellcheck disable=SC2086 # CC may hold several words.
platform="$($CC -dumpmachine) $(printf '#ifndef __clang__\ngcc\n#endif\n__VERSION__\n' |
	$CC -E -P -x c - | tr -d '"' | xargs) ${FLAGS-}"

# A search kills its workers at the end, possibly before callgrind has written their counts.
# shellcheck disable=SC2086
echo 'int kill(int pid, int signal) { return 0; }' | $CC -shared -fPIC -x c -o "$folder/no_kill.so" -

# Prints the instructions of all processes of an ordeal command, divided by its events. The
# dump before a fork keeps a child from counting its parent's instructions again.
count() {
	rm -rf "$folder/out" "$folder"/counts.*
	valgrind --tool=callgrind --dump-before=fork --callgrind-out-file="$folder/counts.%p" \
		"$ordeal" "$@" --verbose >"$folder/log" 2>&1 || {
		cat "$folder/log" >&2
		exit 1
	}
	events=$(sed -nE 's/^  (run|simulated) .* ([0-9]+) events.*/\2/p' "$folder/log")
	awk -v events="$events" '/^totals:/ { sum += $2 }
		END { if (!sum || !events) exit 1; printf "%.0f\n", sum / events }' "$folder"/counts.* || {
		echo 'instructions.sh: no instructions or no events were counted' >&2
		exit 1
	}
}

# rows NAME ==|!=: prints the rows of instructions.tsv for NAME on this platform, or all others.
rows() {
	awk -F '\t' -v name="$1" -v platform="$platform" "(\$1 FS \$3) $2 (name FS platform)" "$values"
}

update() {
	{
		rows "$1" '!='
		printf '%s\t%s\t%s\n' "$1" "$2" "$platform"
	} >"$folder/values"
	cp "$folder/values" "$values"
}

check() {
	printf '%s\t%.2f\t%s\n' "$1" "$2" 'instructions/event' >>"$table"
	recorded=$(rows "$1" == | cut -f 2)
	if [ -z "$recorded" ]; then
		echo "SKIPPED: no count of instructions is recorded for $platform"
	elif [ $(($2 * 100)) -gt $((recorded * 102)) ]; then
		echo "$1: EXCEEDS the recorded $recorded by more than 2%; \`make bench-update\` accepts this"
		status=1
	fi
}

status=0
for scenario in "$here"/scenarios/*.yaml fuzz_raft; do
	name=instructions.$(basename "$scenario" .yaml)
	case $name in *"$selection"*) ;; *) continue ;; esac
	if [ "$scenario" = fuzz_raft ]; then
		measured=$(LD_PRELOAD=$folder/no_kill.so count fuzz --protocol raft --runs 200 \
			--seed 9000 --jobs 1 --found "$folder/out")
	else
		measured=$(count run "$scenario" --seed 1 --no-plots --out "$folder/out")
	fi
	printf '%-32s %16.2f  %s\n' "$name" "$measured" 'instructions/event'
	case $action in
	check) check "$name" "$measured" ;;
	update) update "$name" "$measured" ;;
	*) echo "instructions.sh: unknown action '$action'; accepted: check, update" >&2 && exit 2 ;;
	esac
done
exit $status
