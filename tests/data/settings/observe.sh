#!/bin/sh
# observe.sh OUTPUT FILE [OPTION...]
# Runs s.yaml, and exits with Ordeal's status. Writes the observations that OUTPUT selects to FILE
# (see cases.txt), and the messages to FILE.err. Faults, fingerprints, traces and copies of the
# scenario are no observations.
output=$1 file=$2
shift 2
rm -rf out seen
if [ "$output" = sweep ]; then
	exec "$ORDEAL" sweep s.yaml --jobs 1 --no-plots "$@" >"$file" 2>"$file.err"
elif [ "$output" = explore ]; then
	for bound in --requests --crashes; do
		"$ORDEAL" explore s.yaml --json "$bound" 1 --states 2000 "$@" 2>"$file.err"
		status=$?
	done >summary
	grep -v '"cpu_seconds"\|"memory_bytes"' summary >"$file"
	exit "$status"
fi
"$ORDEAL" run s.yaml --jobs 1 "$@" >summary 2>"$file.err"
status=$?
sed -i -z 's/\n  */ /g' "$file.err" # One line for each message.
{
	grep 'never fired' summary
	sed -n '/"fault-never-took-effect"/{N;N;s/.*"\(run\.[a-z_]*\)",.*"unmet",/\1 never fired/p;}' \
		out/latest/verdict.json
	sed -n '/"fault-without-effect"/{n;s/.*: "\(.*\)",/\1 had no effect/p;}' out/latest/verdict.json
} >>"$file.err" 2>/dev/null
{
	sed '/"nemesis"/d; s/"index":[0-9]*//' out/latest/history.jsonl
	grep -E '^    "(sent|delivered|timers|writes|boots)"' out/latest/verdict.json
	sed 's/ #[0-9]* / /' out/latest/node-log.txt # Faults shift the numbers of events.
	sort seen # Several processes write to it.
	if [ "$output" = report ]; then
		echo $status
		ls out/latest/ out/latest/../
		cat out/latest/series.csv
		grep '^  nearby runs ' summary
		grep -vE '"(scenario_hash|fingerprint|replay|expected|warmup)"' out/latest/verdict.json
	fi
} >"$file" 2>/dev/null
exit "$status"
