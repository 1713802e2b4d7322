#!/bin/bash
# Runs the steps of `make soak` for a time, one on each CPU, from where the last call ended.
#
#     tests/soak.sh TIME FOLDER
#     tests/soak.sh --check TIME
#
# `make soak-steps` prints the steps of a round, and `make soak-last` ends it. Each round has a random
# TEST_SEED, which also shuffles its steps, so that a short soak in a new clone tries every kind.
# FOLDER/seed has that seed, and FOLDER/done the finished steps.
#
# A step that is still running after TIME is stopped, and the next call starts it again. If it has
# had over half of TIME, the round goes on without it. The exit status is 1 if a step has failed.
set -u
export LC_ALL=C
make=${MAKE:-make}

# Prints the seconds of the time $1.
parse_time() {
	if [[ ! $1 =~ ^([1-9][0-9]{0,5})([smh])$ ]]; then
		echo "FOR is '$1'; accepted: a whole number and s, m or h, such as 90s, 20m or 8h" >&2
		return 2
	fi
	local -A unit=([s]=1 [m]=60 [h]=3600)
	echo $((BASH_REMATCH[1] * unit[${BASH_REMATCH[2]}]))
}

# Runs the step $1 with the time that is left, and records its result.
run_step() {
	local left=$((seconds - SECONDS)) command="$1 TEST_SEED=$seed" status=0
	local output=$folder/output-$BASHPID.txt

	((left > 0)) || return
	# timeout signals a whole process group, which the terminal's signals do not reach.
	# shellcheck disable=SC2086 # Both variables hold several words.
	timeout $left $make -j1 -k $command >"$output" 2>&1 &
	trap 'kill $! && wait; rm "$output"; exit 130' TERM HUP
	wait $! || status=$?
	if ((status == 0)); then
		echo "$1" >>"$folder/done"
	elif ((status != 124)) || grep -aq '^FAILED: ' "$output"; then
		cat "$output"
		echo "make $command" >>"$folder/failed"
		echo "$1" >>"$folder/done"
	elif ((2 * left > seconds)); then
		echo "make $command" >>"$folder/unfinished"
		echo "$1" >>"$folder/done"
	fi
	rm "$output"
}

# Prints the steps that the round has not finished.
remaining_steps() {
	sort -R --random-source=<(yes "$seed") "$folder/steps" | grep -vxFf "$folder/done"
}

# Runs the rest of the round. Fails if the time ends first.
continue_round() {
	local steps step

	mapfile -t steps < <(remaining_steps)
	echo "TEST_SEED=$seed: ${#steps[@]} of the round's $(wc -l <"$folder/steps") steps remain"
	for step in "${steps[@]}"; do
		while (($(jobs -pr | wc -l) >= $(nproc))); do wait -n; done
		((SECONDS < seconds)) || break
		run_step "$step" &
	done
	wait
	[ -z "$(remaining_steps)" ] || return
	run_step soak-last &
	wait
	grep -qx soak-last "$folder/done"
}

# Prints the heading $2 and the commands in the list $1, and deletes the list. Fails without one.
print_list() {
	[ -e "$folder/$1" ] || return
	echo "$2"
	sed 's/^/  /' "$folder/$1"
	rm "$folder/$1"
}

# Fails if a step has failed. The lists include those of a soak that was killed.
print_results() {
	print_list unfinished 'These steps were too long for this soak, or hang:'
	! print_list failed 'These commands repeat the failures:'
}

if [ "$1" = --check ]; then
	parse_time "$2" >/dev/null
	exit
fi
seconds=$(parse_time "$1") || exit
folder=$2
mkdir -p "$folder" || exit
exec 9>"$folder/lock"
flock -n 9 || { echo "another soak is using $folder" >&2 && exit 2; }
trap 'kill $(jobs -p) 2>/dev/null; wait; print_results; exit 130' INT TERM HUP
$make -s soak-steps >"$folder/steps" || exit

SECONDS=0
while :; do
	if [ ! -s "$folder/seed" ]; then
		: >"$folder/done"
		echo $((2 + RANDOM % 999)) >"$folder/seed"
	fi
	seed=$(cat "$folder/seed")
	continue_round || break
	rm "$folder/seed"
	# The next round would overwrite the logs that soak-last reads.
	! grep -qs '^make soak-last' "$folder/failed" || break
done 9>&-

echo "TEST_SEED=$seed: $(remaining_steps | wc -l) steps of the round remain"
print_results
