#!/bin/sh
# Refreshes the generated parts of manual pages.
#
#     sim/docs/generate.sh ORDEAL [--check] PAGE...
#
# A part starts with the line "<!-- generated: ordeal ARGUMENTS -->" and ends with the line
# "<!-- end generated -->". The output of that command replaces the lines between them.
# These names may take the place of "ordeal ARGUMENTS":
#
#     commands        The summary of each command in `ordeal help`.
#     scenario keys   `ordeal list keys`, without the protocols' options.
#     top-level keys  The first sentence about each top-level key.
#
# With --check, no page is changed, and the exit status is 1 if a page is out of date.
set -euf
ordeal=$1
shift
check=false
if [ "${1-}" = --check ]; then
	check=true
	shift
fi
fresh=$(mktemp)
trap 'rm -f "$fresh"' EXIT

scenario_keys() {
	"$ordeal" list keys --markdown </dev/null |
		awk '/^[^|]/ { skip = /^### cluster.options for / } !skip'
}

top_level_keys() {
	printf '| key | contents |\n|---|---|\n'
	scenario_keys | sed -n '/^### Top level/,/^### /p' |
		awk -F ' [|] ' '/^[|] `/ { sub(/\. .*/, ".", $2); print $1 " | " $2 " |" }'
}

# In `ordeal help`, a summary is the lower-case text after the usage. Indented lines continue it.
command_table() {
	printf '| command | task |\n|---|---|\n'
	"$ordeal" help </dev/null | awk -v q='`' '
		name && /^    / { sub(/^ +/, ""); summary = summary (summary ? " " : "") $0; next }
		name {
			printf "| [%s](reference/commands.md#ordeal-%s) | %s |\n", q name q, name, summary
			name = ""
		}
		/^Examples:/ { done = 1 }
		!done && /^  ordeal [a-z]/ {
			name = $2
			sub(/^  ordeal [a-z]+/, "")
			summary = match($0, / [a-z]+,? [a-z]/) ? substr($0, RSTART + 1) : ""
		}'
}

status=0
for page; do
	inside=false
	while IFS= read -r line; do
		[ "$line" != '<!-- end generated -->' ] || inside=false
		$inside || printf '%s\n' "$line"
		case $line in
		'<!-- generated: ordeal '*' -->')
			arguments=${line#'<!-- generated: ordeal '}
			# shellcheck disable=SC2086 # The marker holds several arguments.
			"$ordeal" ${arguments%' -->'} </dev/null
			inside=true
			;;
		'<!-- generated: commands -->')
			command_table
			inside=true
			;;
		'<!-- generated: top-level keys -->')
			top_level_keys
			inside=true
			;;
		'<!-- generated: scenario keys -->')
			scenario_keys
			inside=true
			;;
		esac
	done <"$page" >"$fresh"
	if $inside; then
		echo "$page: a generated part has no line \"<!-- end generated -->\"" >&2
		exit 2
	elif cmp -s "$fresh" "$page"; then
		continue
	elif $check; then
		echo "$page is out of date: run make docs" >&2
		status=1
	else
		cat "$fresh" >"$page"
	fi
done
exit $status
