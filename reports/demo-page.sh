#!/bin/sh
# Turns the report of demo.sh into the demo's page: adds an opening, and gives each section a title
# and a conclusion. All results are read from OUTDIR.
#
#     reports/demo-page.sh OUTDIR <REPORT >PAGE
set -eu

if [ $# -ne 1 ]; then
	echo "usage: $0 OUTDIR <REPORT >PAGE" >&2
	exit 2
fi
out=$1
here=$(dirname "$0")

# value FORMAT FACTOR NAME [PLACE]: prints a result from the file $table; see demo-value.awk.
value() {
	awk -v format="$1" -v factor="$2" -v name="$3" -v place="${4-}" -f "$here/demo-value.awk" \
		"$out/$table" || echo MISSING
}
count() { value %.0f 1 "$@"; }
percent() { value %.1f%% 100 "$@"; }
ms() { value '%.0f&nbsp;ms' 1e-6 "$@"; }
# The data of a plot is in the units of its axes.
plotted_percent() { value %.1f%% 1 "$@"; }
plotted_ms() { value '%.0f&nbsp;ms' 1 "$@"; }
tenths() { value '%.1f&nbsp;ms' 1 "$@"; }

# fuzzed PATTERN: prints the group of the first match in the output of `ordeal fuzz`.
fuzzed() {
	sed -n "s/.*$1.*/\\1/p" "$out/fuzz.txt" | grep -m 1 . || echo MISSING
}

# section TITLE WORDS...: prints a title, its conclusion, and the command that wrote $table, on one
# line each. The command is empty for a single run, whose section already has one.
section() {
	echo "$1"
	shift
	echo "$*"
	sed -n "s|^${table%%/*} ||p" "$out/commands.txt" | grep . || echo
}

partition_sections() {
	table='raft-majority-partition/runs.csv'
	section "Raft survives a network partition" \
		"The majority elected a new leader, and served writes again after $(ms write_outage_ns 1)." \
		"The old leader's clients got no service, so the outage lasted $(ms outage_ns 1) for" \
		"$(percent outage_share 1) of the operations, and availability was $(percent availability 1)." \
		"No checker found a violation in $(count invoked 1) operations."

	table='raft-majority-partition+raft.serves-stale-reads/runs.csv'
	section "A planted bug causes a stale read" \
		"If the old leader serves reads from its own state, availability rises to" \
		"$(percent availability 1), but a read returns an overwritten value. The" \
		"linearizability checker found it among $(count invoked 1) operations."

	table=leader-crash/summary.json
	section "Consensus hides a crash, and two-phase commit does not" \
		"Raft served $(percent availability raft) of the transactions, with a longest outage of" \
		"$(ms outage raft). Multi-Paxos had $(percent availability paxos) and" \
		"$(ms outage paxos). Two-phase commit does not replicate, and served" \
		"$(percent availability 2pc)."

	# Panel 4 has a row for each system, of which the third is PB async.
	table=cap/cap.dat
	raft='panel-3-points of "Raft"'
	dynamo='panel-3-points of "Dynamo sloppy"'
	section "Serving both sides of a partition costs consistency" \
		"On the minority side, Raft served $(plotted_percent "$raft" 1:1) of the operations," \
		"and Dynamo with sloppy quorums $(plotted_percent "$dynamo" 1:1). In return," \
		"$(plotted_percent "$dynamo" 1:2) of Dynamo's reads were stale, against" \
		"$(plotted_percent "$raft" 1:2) of Raft's. Asynchronous primary-backup lost" \
		"acknowledged writes to $(count panel-4-points-01 3:2) keys on average."
}

commit_sections() {
	table=coordinator-crash/summary.json
	section "A coordinator crash hurts two-phase commit more than Paxos Commit" \
		"Over the whole run, two-phase commit (2PC) served $(percent availability 2PC) of the" \
		"transfers, and Paxos Commit $(percent availability 'Paxos Commit'). The next two" \
		"sections show the cause."

	table=twopc/latest/../runs.csv
	blocked=$(ms in_doubt_longest_ns)
	section "Two-phase commit blocks until its coordinator returns" \
		"Participants stayed in doubt, and held their locks, for up to $blocked."

	table=paxoscommit/latest/../runs.csv
	section "Paxos Commit decides without its coordinator" \
		"With the same faults and load, participants stayed in doubt for at most" \
		"$(ms in_doubt_longest_ns) instead of $blocked."
}

sections() {
	partition_sections
	commit_sections

	# The rows are the regions, from Virginia to Tokyo.
	table=latency-by-region/latency-by-region.dat
	raft='points of "Raft"' flexible='points of "Flexible Paxos"' epaxos='points of "EPaxos"'
	section "Clients far from the leader gain most from EPaxos" \
		"In Tokyo, the median write took $(plotted_ms "$raft" 5:2) with Raft," \
		"$(plotted_ms "$flexible" 5:2) with Flexible Paxos and $(plotted_ms "$epaxos" 5:2) with" \
		"EPaxos. Next to the leader in Virginia, it took $(plotted_ms "$raft" 1:2)," \
		"$(plotted_ms "$flexible" 1:2) and $(plotted_ms "$epaxos" 1:2)."

	# The rows are three loads each of Raft, Multi-Paxos and EPaxos.
	table=latency-breakdown/latency-breakdown.dat
	section "Under load, a write waits for the disk and the CPU" \
		"Ordeal follows each operation's critical path. At the highest load, a Raft write spent" \
		"$(tenths 'x, network,' 3:2) on the network and $(tenths 'x, fsync,' 3:2) in fsync, and" \
		"waited $(tenths 'x, disk wait,' 3:2) for the disk. EPaxos spent" \
		"$(tenths 'x, fsync,' 9:2) in successive fsyncs."

	table=found/
	section "Fuzzing finds a bug and minimizes it" \
		"With this planted bug, voters ignore the candidate's log. Fuzzing needed no scenario," \
		"and detected it in $(fuzzed 'seen in  *\([0-9]* of [0-9]*\) runs') runs, first in run" \
		"$(fuzzed 'first in run \([0-9]*\)'). The minimized run needs" \
		"$(fuzzed '  needs  *\([^;]*\)')."
}

opening() {
	cat <<-'END'
		<h1>Ordeal demo</h1>
		<p>Ordeal runs distributed protocols in a deterministic simulation, injects faults,
		and checks every run.</p>
	END
	if [ -f "$out/examples/figure-8/seed-1/run.html" ]; then
		table=examples/figure-8/runs.csv
		cp "$here/viewer.png" "$out/viewer.png"
		cat <<-END
			<p><strong>Start with Figure 8 of the Raft paper.</strong> A faulty leader commits
			an entry of an earlier term, and a later leader lacks that entry. The run has only
			$(count events) events.
			<a class="viewer" href="examples/figure-8/seed-1/run.html">Take the tour</a></p>
			<figure><a href="examples/figure-8/seed-1/run.html"><img src="viewer.png"
			style="outline: 1px solid #8886" alt="The trace viewer at the faulty commit"></a>
			<figcaption>The trace viewer at the faulty commit.
			<a href="examples/index.html">Other tours</a> show an election, a duel of Paxos
			proposers and a blocked two-phase commit.</figcaption></figure>
		END
	else
		cat <<-'END'
			<figure><img src="raft-majority-partition/seed-1/leaders.svg"
			alt="The leaders of Raft during a partition">
			<figcaption>Raft replaces its leader during a partition. The tour of Figure 8 needs
			the trace viewer: run <code>make deps demo</code>.</figcaption></figure>
		END
	fi
	cat <<-'END'
		<h2>Experiments</h2>
		<p><code>make demo</code> has just run these experiments. All times are simulated, and
		the same command gives the same run again.</p>
	END
}

OPENING=$(opening)
SECTIONS=$(sections)
export OPENING SECTIONS
if echo "$OPENING$SECTIONS" | grep MISSING >&2; then
	echo "demo: a result for the text above is missing from $out" >&2
	exit 1
fi

awk 'BEGIN { split(ENVIRON["SECTIONS"], text, "\n") }
	/^<title>/ { $0 = "<title>Ordeal demo</title>" }
	/^<h1>/ { print ENVIRON["OPENING"]; next }
	/^<li><a href="#section-/ {
		listed++
		$0 = "<li><a href=\"#section-" listed "\">" text[3 * listed - 2] "</a></li>"
	}
	/^<h2>/ {
		shown++
		print "<h2>" shown ". " text[3 * shown - 2] "</h2>"
		$0 = "<p><strong>Conclusion.</strong> " text[3 * shown - 1] "</p>"
		if (text[3 * shown])
			$0 = $0 "\n<p>Command: <code>" text[3 * shown] "</code></p>"
	}
	{ print }'
