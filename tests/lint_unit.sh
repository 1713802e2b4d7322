#!/bin/sh
# Runs clang-tidy without the static analyzer on a source, or on a unit of sim/packaging/units.awk.
#
#     tests/lint_unit.sh EXEMPT SOURCE STAMP.ok [COMPILER_FLAG...]
#
# It reports mistakes in each file of the tree that SOURCE reaches, unless the file EXEMPT lists it.
# STAMP.d gets the dependencies of STAMP.ok, for make.
set -eu
exempt=$1 source=$2 stamp=$3
shift 3

cc "$@" -MM -MP -MT "$stamp" -MF "${stamp%.ok}.d" "$source"
linted=$(tr -s ' :' '\n' <"${stamp%.ok}.d" | sed 's|^[.]/||' |
	grep -E '^(sim|protocols|tests)/.*[.][ch]$' | sort -u | grep -vxFf "$exempt") || exit 0

# Prints the errors in the linted files, and all errors of the compiler. Fails if there is one.
# clang-tidy's own filters also accept an error in an exempt file if one of its notes passes them.
tidy() {
	{ clang-tidy-22 --quiet --config-file=.clang-tidy --checks='-clang-analyzer-*' "$@" 2>&1 ||
		[ $? = 1 ] || echo 'error: clang-tidy has failed'; } |
		LINTED=$linted awk -F : '
			BEGIN { count = split(ENVIRON["LINTED"], linted, "\n") }
			/^([^ ].*: )?error: |^Error/ {
				shown = /^[Ee]rror|clang-diagnostic-error/
				for (i = 1; i <= count; i++)
					shown += substr("/" $1, length($1) - length(linted[i]) + 1) == "/" linted[i]
				failed += shown
			}
			shown
			END { exit failed > 0 }'
}

if [ "${source%.unit.c}" = "$source" ]; then
	tidy "$source" -- "$@"
elif ! tidy "$source" -- "$@" >/dev/null; then
	# Two correct files can conflict in a unit, so the files are checked again one by one.
	members=$(sed -n 's/^#include "\(.*\)"$/\1/p' "$source")
	# shellcheck disable=SC2086 # The names have no spaces.
	tidy $members -- "$@"
fi
