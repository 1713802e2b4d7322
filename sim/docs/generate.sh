#!/bin/sh
# Refreshes the generated parts of manual pages.
#
#     sim/docs/generate.sh ORDEAL [--check] PAGE...
#
# A part starts with the line "<!-- generated: ordeal ARGUMENTS -->" and ends with the line
# "<!-- end generated -->". The output of that command replaces the lines between them.
# These names may take the place of "ordeal ARGUMENTS":
#
#     checkers           `ordeal list checker-reference`, in brief.
#     command reference  `ordeal help --markdown`, without repetitions.
#     fault-models       `ordeal list fault-models`, with equal rows merged.
#     protocol options   `ordeal list protocols`, with a heading for each protocol.
#     python NAME...     These classes or functions of the Python SDK.
#     scenario keys      `ordeal list keys`, in brief, and without the protocols' options.
#     server keys        The part of that list which concerns servers and Maelstrom programs.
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

# Names each type briefly. "Value syntax" in scenario-keys.md defines the types, with examples.
short_types() {
	sed -E 's/(a duration|a percentage|a factor|a size|a bandwidth|per million),? such as (150ms, 3s or 1h|0\.1%|20x|64KB or 1MB|10MB\/s|50ppm)/\1/g
		s/a percentage, from 0% to 100%/a percentage/g
		s/([|:]) (a whole number|a duration|a percentage|a factor|a size|a bandwidth|parts per million), from /\1 /g
		s/a name of ASCII letters, digits, - and _ that starts with a letter or digit/a name/
		s/a name of letters in any script, digits, - and _ that does not start with - or _/a name in any script/
		s/a program and its arguments, as text or as a list of words/a command/
		s/a bandwidth, up to 1TB\/s, or none for no limit/a bandwidth/
		s/a percentage such as 10%, from 0% to 100%/a percentage/
		s/an event such as rare, [^|]*/an [event](scenario-keys.md#triggers) /
		s/n3, \[n1, n2\], or a role such as leader/[nodes](scenario-keys.md#targets)/
		s/a POSIX extended regular expression/a pattern/
		s/\| true or false \|/| boolean |/
		s/\| one line of text, /| text, /'
}

# Prints one table for all operations of the HTTP client, which have mostly the same keys.
merge_http_operations() {
	awk -v q='`' '
		/^### server\.client\.[a-z]+ for http/ {
			split($0, words, /[. ]/)
			operation = q words[4] q
			operations++
			next
		}
		operation && /^###/ {
			print "### server.client.OPERATION for http\n"
			print "| key | description | type | default | operations |\n|---|---|---|---|---|"
			for (i = 1; i <= rows; i++)
				print row[i], (uses[row[i]] == operations ? "all" : users[row[i]]), "|"
			print ""
			operation = ""
		}
		operation && /^[|] `/ {
			if (!uses[$0]++) {
				# Rows of the same key stay together.
				for (at = rows; at > 0 && index(row[at], "| " $2 " ") != 1; at--)
					continue
				for (i = ++rows; at && i > at + 1; i--)
					row[i] = row[i - 1]
				row[i] = $0
			}
			users[$0] = users[$0] (users[$0] ? ", " : "") operation
		}
		!operation'
}

# Keeps the first sentence of each description, and those with a limit, a default or a requirement.
short_descriptions() {
	awk -F ' [|] ' -v OFS=' | ' '
		NF > 2 && $2 !~ /`: / && (count = split($2, sentences, /[.] |[.]$/)) > 2 {
			$2 = sentences[1] "."
			for (i = 2; i < count; i++)
				if (sentences[i] ~ /^(With )?`?0|must |[Rr]equire|needs `|default( is| has|,|s of)|half of|omitted|at (most|least)|up to [0-9]|reserved|relative/)
					$2 = $2 " " sentences[i] "."
		}
		{ print }'
}

scenario_keys() {
	"$ordeal" list keys --markdown </dev/null | short_types | short_descriptions | merge_http_operations |
		sed -E 's/one of election-safety, [^|]*(availability, [^|]*)\|/a [checker](checkers.md), or one of \1|/
			s/one of election-safety, [^|]*\|/a [checker](checkers.md) |/
			s/a list of isolation levels: [^|]*\|/a list of [levels](history-formats.md#levels) |/
			s/^(\| `(nemesis|steps|overrides|draw|sweep|per_node)` .*\| a [a-z]+) such as [^|]*/\1 /
			s/durations by pair, [^|]*/durations by pair, or a [table](#round-trip-times) /
			s/a mapping of names to text, a list, [^|]*/a mapping of names to [values](server-scenarios.md#placeholders) /
			s/`(CREATE|INSERT) [^|]*/see `ordeal explain KEY` /
			s/\| none \(required\) \|/| required |/
			s/\| the defaults of its keys \|/| |/
			s/\| n1 to n64, or c1 to c8192 \|/| a node or client |/
			/^A distribution is one of/,$d' |
		awk '/^[^|]/ { skip = /^### (cluster.options for |per_node.NODE[.])/; section = $4 }
			section == "postgres" && /^[|] `/ { postgres[$0] }
			section == "mysql" && /^###/ {
				$0 = $0 "\n\nThe other keys are those of `postgres`, with default statements for MySQL."
			}
			section == "mysql" && $0 in postgres { next }
			/^### / { regression = $2 == "regression" }
			regression && /^[|] `/ && $2 !~ /^`(finding|nearby_runs|strict|source|wider_budget)`$/ {
				recorded = recorded (recorded ? ", " : "") $2
				next
			}
			recorded && !NF {
				print "\nOrdeal also records " recorded "."
				recorded = ""
			}
			/or else network.default [|]$/ { shared = 1; next }
			shared {
				print "| The keys of `network.default` | They apply to this link. | |" \
					" the value for the two regions, or else network.default |"
				shared = 0
			}
			!skip'
}

# Keeps only the sections about servers and Maelstrom programs if $1 is 1, and only the others if 0.
server_sections() {
	awk -v wanted="$1" '/^### / { is_server = $2 ~ /^(server|maelstrom)/ } is_server == wanted'
}

# The page refers to `ordeal explain` for the omitted items. These include the limits of a safety
# checker that uses observations, which concern only the protocols that report them.
checker_reference() {
	"$ordeal" list checker-reference </dev/null | awk '
		/^## / { safety = observes = 0 }
		/^- Part of: `expect: safe`/ { safety = 1 }
		/^- Observations:/ { observes = 1 }
		/^- (Kind|Source|Part of|Inconclusive if outside the fault model|Observations):/ { next }
		sub(/^- Exemptions and limits:/, "- Limits:") && (safety && observes || /: none$/) { next }
		{ print }'
}

# Keeps each command's usage, description and options. An option that several commands share has a row
# only in the first, and the others list its name. The page's own text has the common exit statuses
# and the warning about untrusted scenarios.
command_reference() {
	"$ordeal" help --markdown </dev/null | awk -v RS= -F '\n' '
		/^```/ { in_appendix = 1 }
		/^## / { in_appendix = 0 }
		in_appendix || /^[|] example / || /files that you trust[.]$/ { next }
		/^[|] (option|exit status) / {
			rows = shared = ""
			for (i = 3; i <= NF; i++) {
				split($i, words, /[ `]+/)
				if (words[2] ~ /^-/ && seen[$i]++)
					shared = shared (shared ? ", `" : "`") words[2] "`"
				else if (words[2] ~ /^(-|[013]$)/)
					rows = rows $i "\n"
			}
			if (rows)
				print $1 "\n" $2 "\n" rows
			if (shared)
				print "These options are as above: " shared ".\n"
			next
		}
		{ print $0 "\n" }'
}

merged_list() {
	"$ordeal" list "$1" --markdown </dev/null | awk '
		/^[|] `/ { name = $2; sub(/^[|] [^ ]*/, "") }
		/^ [|]/ && $0 in row { names[row[$0]] = names[row[$0]] ", " name; next }
		{ row[$0] = ++count; line[count] = $0; names[count] = /^ [|]/ ? "| " name : "" }
		END { for (i = 1; i <= count; i++) print names[i] line[i] }'
}

generate() {
	case $1 in
	'ordeal '*)
		# shellcheck disable=SC2086 # The marker holds several arguments.
		"$ordeal" ${1#ordeal } </dev/null
		;;
	checkers) checker_reference ;;
	'command reference') command_reference ;;
	'scenario keys') scenario_keys | server_sections 0 ;;
	'server keys') scenario_keys | server_sections 1 ;;
	'python '*)
		# shellcheck disable=SC2086 # The marker holds several names.
		python3 "$(dirname "$0")/python_reference.py" ${1#python } </dev/null
		;;
	'protocol options')
		"$ordeal" list protocols --markdown </dev/null |
			sed -nE '/^Options of /,$ { s/^Options of (.*):$/### Options of \1/; p }'
		;;
	fault-models) merged_list "$1" ;;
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
