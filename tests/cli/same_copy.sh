#!/bin/sh
# Usage: same_copy.sh ORDEAL PROTOCOL...
# Checks that each copy builds without warnings, passes its scenario, and has the histories and
# metrics of the original in sampled runs with faults.
set -eu
ordeal=$1 flags='-Wall -Wextra -Wconversion -Wshadow -pedantic -Werror'
shift
unset ORDEAL MAKEFLAGS
for name; do
	"$ordeal" init "$name" --from "$name" >/dev/null
	make -s -C "$name" run CFLAGS="$flags" RUN_FLAGS='--jobs 1 --no-plots' >&2
	# shellcheck disable=SC2086 # There are several flags.
	! command -v clang-22 >/dev/null || find "$name/src" -name '*.c' \
		-exec clang-22 -std=c23 -fsyntax-only $flags -I"$name/src" -I"$("$ordeal" --data-dir)" {} +
	cd "$name"
	"$ordeal" fuzz --protocol "$name" --runs 12 --jobs 1 --worlds | awk '
		/^--- run/ { run = "run" $3; next }
		/^[^ ]+: [0-9]+ runs, / { run = "" }
		run { print (/^name:/ ? "name: " run : $0) > (run ".yaml") }'
	plugin=
	for side in original copy; do
		"$ordeal" run run*.yaml ${plugin:+--plugin "$plugin"} --jobs 1 --no-plots --allow-unknown \
			--quiet --out $side >&2
		cat $side/*/*/series.csv $side/*/*/history.jsonl >$side.txt
		cut -d, -f1-15,17- $side/*/runs.csv >>$side.txt # All but scenario_hash.
		sed -i "s/\(protocol: \|app: \)\($name\|views\)\b/\1my-\2/" run*.yaml
		plugin=./protocol.so
	done
	cmp original.txt copy.txt
	echo "$name: $(grep -l "my-$name" copy/*/*/scenario.yaml | wc -l) equal runs"
	cd ..
done
