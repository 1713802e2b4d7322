#!/bin/sh
# Refreshes the generated parts of manual pages.
#
#     sim/docs/generate.sh ORDEAL [--check] PAGE...
#
# A part starts with the line "<!-- generated: ordeal ARGUMENTS -->" and ends with the line
# "<!-- end generated -->". The output of that command replaces the lines between them.
# These names may take the place of "ordeal ARGUMENTS":
#
#     commands           The summary of each command in `ordeal help`.
#     command reference  `ordeal help --markdown`, which describes a shared option only once.
#     faults             `ordeal list faults`, with short types.
#     scenario keys      `ordeal list keys`, with short types and without the protocols' options.
#     top-level keys     The first sentence about each top-level key.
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

# Removes the examples that every value of a type repeats. "Value syntax" in scenario-keys.md has them.
short_types() {
	sed -E 's/(a duration|a percentage|a factor|a size|a bandwidth|per million),? such as (150ms, 3s or 1h|0\.1%|20x|64KB or 1MB|10MB\/s|50ppm)/\1/g
		s/a percentage, from 0% to 100%/a percentage/g
		s/a name of ASCII letters, digits, - and _ that starts with a letter or digit/a name/
		s/a program and its arguments, as text or as a list of words/a command/
		s/\| (nodes|parts|links), such as [^|]*\|/| \1 |/'
}

scenario_keys() {
	"$ordeal" list keys --markdown </dev/null | short_types |
		sed -E 's/one of election-safety, [^|]*(availability, [^|]*)\|/a [checker](checkers.md), or one of \1|/
			s/one of election-safety, [^|]*\|/a [checker](checkers.md) |/' |
		awk '/^[^|]/ { skip = /^### cluster.options for / }
			/or else network.default [|]$/ { shared = 1; next }
			shared {
				print "| The keys of `network.default` | They apply to this link. | |" \
					" the value for the two regions, or else network.default |"
				shared = 0
			}
			!skip'
}

command_reference() {
	"$ordeal" help --markdown </dev/null | awk -F ' [|] ' -v q='`' '
		/^## ordeal / { command = substr($0, 11) }
		/^[|] `--/ && $0 in first {
			printf "%s | as for [%s](#ordeal-%s) |\n", $1, q first[$0] q, first[$0]
			next
		}
		/^[|] `--/ && length($2) > 60 { first[$0] = command }
		{ print }'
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

generate() {
	case $1 in
	'ordeal '*)
		# shellcheck disable=SC2086 # The marker holds several arguments.
		"$ordeal" ${1#ordeal } </dev/null
		;;
	commands) command_table ;;
	'command reference') command_reference ;;
	faults) "$ordeal" list faults --markdown </dev/null | short_types ;;
	'scenario keys') scenario_keys ;;
	'top-level keys') top_level_keys ;;
	*)
		echo "$page: unknown generated part \"$1\"; $0 lists the accepted ones" >&2
		exit 2
		;;
	esac
}

status=0
for page; do
	inside=false
	while IFS= read -r line; do
		[ "$line" != '<!-- end generated -->' ] || inside=false
		$inside || printf '%s\n' "$line"
		case $line in
		'<!-- generated: '*' -->')
			part=${line#'<!-- generated: '}
			generate "${part%' -->'}"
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
