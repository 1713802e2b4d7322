#!/bin/sh
# Runs seven short experiments, prints a summary of each, and writes OUTDIR/index.html with their
# plots. Usage: reports/demo.sh ORDEAL OUTDIR
set -eu

if [ $# -ne 2 ]; then
	echo "usage: $0 ORDEAL OUTDIR" >&2
	exit 2
fi
ordeal=$1
out=$2
log=$out/step.log
mkdir -p "$out"
: >"$out/commands.txt"

# step STATUS ARGUMENT...: runs Ordeal with its output in $log, and requires this exit status.
step() {
	expected=$1
	shift
	status=0
	"$ordeal" "$@" >"$log" 2>&1 || status=$?
	if [ "$status" -ne "$expected" ]; then
		cat "$log" >&2
		echo "demo: exit status $status instead of $expected from: $ordeal $*" >&2
		exit 1
	fi
}

# experiment STATUS OPTION FOLDER ARGUMENT...: a step whose results go to "OPTION $out/FOLDER". It
# prints the command without that option, and records it for the page.
experiment() {
	wanted=$1 option=$2 folder=$3
	shift 3
	echo "  \$ ordeal $*"
	echo "$folder ordeal $*" >>"$out/commands.txt"
	step "$wanted" "$@" "$option" "$out${folder:+/$folder}"
}

# tabulated FOLDER ARGUMENT...: an experiment whose table the page quotes. The first command stores
# the table's values, and the second one continues from its runs.
tabulated() {
	folder=$1
	shift
	step 0 "$@" --dir "$out/$folder" --no-plots --json
	cp "$log" "$out/$folder/summary.json"
	experiment 0 --dir "$folder" "$@"
}

# field RESULT COLUMN: prints a field of seed 1 from runs.csv. It drops the quoted fields.
field() {
	awk -F, -v column="$2" '
		NR == 1 { for (i = 1; i <= NF; i++) position[$i] = i; next }
		$1 == 1 {
			gsub(/"[^"]*"/, "")
			print $position[column]
			found = 1
		}
		END { exit !(found && column in position) }' "$out/$1/runs.csv"
}

# scaled RESULT COLUMN FACTOR: prints a field times a factor, to one decimal place.
scaled() {
	value=$(field "$1" "$2")
	awk -v value="$value" -v factor="$3" 'BEGIN { printf "%.1f", value * factor }'
}

# summary RESULT COLUMN LABEL: prints the verdict, the availability and one duration.
summary() {
	verdict=$(field "$1" verdict)
	[ "$verdict" != holds ] || verdict=pass
	availability=$(scaled "$1" availability 100)
	duration=$(scaled "$1" "$2" 1e-6)
	echo "  ${1%%/*}: $verdict; availability $availability%, $3 $duration ms"
}

# Indents its input and wraps it at 100 columns. A broken command is continued with a backslash.
indent() {
	awk '{
		continued = /^ *reproduce / ? " \\" : ""
		line = " "
		for (i = 1; i <= NF; i++) {
			if (i > 1 && length(line " " $i continued) > 100) {
				print line continued
				line = "   "
			}
			line = line " " $i
		}
		print line
	}'
}

raft='raft-majority-partition'
stale=$raft+raft.serves-stale-reads

echo "1. Raft, with the leader cut off from the majority by a network partition"
experiment 0 --out '' run raft/majority-partition --seed 1 --no-plots
summary $raft latency_p50_ns "median latency"

echo "2. The same scenario with a planted bug: the old leader serves reads from its own state"
step 1 run raft/majority-partition --bug raft.serves-stale-reads --seed 1 --no-plots --out "$out"
grep -E '^(Operation|  reproduce|FAIL)' "$log" | indent

# A failing run has a page, unless Ordeal was built without the viewer.
if [ -f "$out/$stale/seed-1/run.html" ]; then
	"$(dirname "$0")/viewer/examples.sh" "$ordeal" "$out/examples" >"$out/examples.log" 2>&1 &
	examples=$!
	trap wait EXIT
fi

echo
echo "3. Raft, Multi-Paxos and two-phase commit when the leader crashes (95% confidence intervals)"
tabulated leader-crash compare raft paxos 2pc --crash leader
# Without the p99 and the time in doubt, the table fits the screen.
awk '/^protocol / { from = index($0, "p99"); to = index($0, "outage"); end = index($0, "in doubt") }
	/^(protocol|raft|paxos|2pc) / {
		$0 = substr($0, 1, from - 1) substr($0, to, end - to)
		sub(/ +$/, "")
		print "  " $0
	}' "$log"
experiment 0 --dir cap sweep storage/cap --seeds 1..6 >/dev/null

echo
echo "4. Two-phase commit against Paxos Commit when the coordinator crashes, at 100 transfers/s"
tabulated coordinator-crash sweep studies/coordinator-crash --seeds 1..10
# An open loop offers both protocols the same operations during the crash.
for protocol in twopc paxoscommit; do
	step 0 run commit/$protocol-coordinator-dies --seed 1 --no-plots --out "$out/$protocol" \
		--rate 100/s --clients 250
	summary $protocol/latest/.. in_doubt_longest_ns "longest time in doubt"
done

echo
echo "5. Median write latency in five AWS regions, from the fastest region to the slowest"
experiment 0 --dir latency-by-region sweep studies/latency-by-region --seeds 1..6
awk -F, '
	NR == 1 { for (i = 1; i <= NF; i++) if ($i ~ /^region\..*\.latency_p50_ns$/) p50[i]; next }
	$2 == 1 {
		gsub(/"[^"]*"/, "") # Quoted fields have commas.
		least = most = ""
		for (i in p50) {
			if (least == "" || $i < least) least = $i
			if (most == "" || $i > most) most = $i
		}
		printf "%s%s %.0f to %.0f ms", count++ ? "; " : "  ", $1, least / 1e6, most / 1e6
	}
	END { print "" }' "$out/latency-by-region/sweep.csv"
experiment 0 --dir latency-breakdown sweep studies/latency-breakdown --seeds 1..2 >/dev/null

echo
echo "6. Fuzzing finds and minimizes another planted bug: voters ignore the candidate's log"
experiment 1 --found found fuzz raft --bug raft.ignores-log --runs 100 \
	--set cluster.options.membership=fixed
cp "$log" "$out/fuzz.txt"
# The sentence follows the finding's heading, and ends before its table.
awk '/^violated \[/, !NF { if (NF) print } /^(  needs|  reproduce|FAIL)/' "$log" | indent
# The link found/latest may lead to another example of the finding.
finding=$(sed -n 's|^  reproduce .*/\([^/]*\)\.yaml.*|\1|p' "$log" | head -n 1)

echo
echo "7. The longest outage that a search finds with one crash, or two cut links, among five nodes"
experiment 0 --dir worst worst raft paxos 2pc --budget crash=1 --budget links=2
grep -E '^(budget|[0-9] (crash|links)) ' "$log" | sed 's/^/  /'

if [ "${examples-}" ]; then
	step 0 report "$out/$raft/seed-1" "$out/twopc/latest" "$out/paxoscommit/latest" --viewer
	wait "$examples" || { cat "$out/examples.log" >&2 && exit 1; }
	rm "$out/examples.log"
	tours="annotated runs in the trace viewer: $out/examples/index.html"
fi
# demo-page.sh has the titles of these sections, in the same order.
step 0 report "$out/$raft/seed-1" "$out/$stale/seed-1" "$out/leader-crash" "$out/cap" \
	"$out/coordinator-crash" "$out/twopc/latest" "$out/paxoscommit/latest" \
	"$out/latency-by-region" "$out/latency-breakdown" "$out/found/$finding"/seed-* \
	--plots latency,availability,leaders,transactions,messages --html "$out/index.html"

"$(dirname "$0")/demo-page.sh" "$out" <"$out/index.html" >"$out/index.new"
mv "$out/index.new" "$out/index.html"
rm "$log"
echo
[ -z "${tours-}" ] || echo "$tours"
echo "plots: $out/index.html"
