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
make=${MAKE:-make} interrupted=0
# The running steps, by process ID: their arguments, the files of their output, and their seconds.
declare -a step_of=() output_of=() time_of=()

# Prints the seconds of the time $1.
parse_time() {
	if [[ ! $1 =~ ^([1-9][0-9]{0,5})([smh])$ ]]; then
		echo "FOR is '$1'; accepted: a whole number and s, m or h, such as 90s, 20m or 8h" >&2
		return 2
	fi
	local -A unit=([s]=1 [m]=60 [h]=3600)
	echo $((BASH_REMATCH[1] * unit[${BASH_REMATCH[2]}]))
}

# Starts the step $1 with the time that is left, if there is any.
start_step() {
	local left=$((seconds - SECONDS)) output

	((left > 0 && !interrupted)) || return
	output=$(mktemp "$folder/output-XXXXXX") || exit
	# timeout starts a process group, which the terminal's signals do not reach.
	# shellcheck disable=SC2086 # Both variables hold several words.
	{ flock 1 && MAKEFLAGS='' exec timeout $left $make -k $1 TEST_SEED="$seed"; } >"$output" 2>&1 &
	step_of[$!]=$1 output_of[$!]=$output time_of[$!]=$left
}

# Records the result of the process $1, which has ended.
finish_step() {
	local step=${step_of[$1]} output=${output_of[$1]} status=0
	local command="make $step TEST_SEED=$seed"

	wait "$1" || status=$?
	# A stopped step.sh may report a failure after make has ended. It holds the output's lock.
	flock --timeout 30 "$output" true
	if ((status == 0)); then
		echo "$step" >>"$folder/done"
	elif ((status != 124 && !interrupted)) || grep -aq '^FAILED: ' "$output"; then
		cat "$output"
		echo "$command" >>"$folder/failed"
		echo "$step" >>"$folder/done"
	elif ((2 * time_of[$1] > seconds && !interrupted)); then
		echo "$command" >>"$folder/unfinished"
		echo "$step" >>"$folder/done"
	fi
	rm "$output"
	unset "step_of[$1]"
}

# Returns once at most $1 steps are running. It polls, because bash's `wait` can lose a signal.
await_steps() {
	local pid

	while ((${#step_of[@]} > $1)); do
		sleep 0.05
		for pid in "${!step_of[@]}"; do
			((!interrupted)) || kill -- "-$pid" 2>/dev/null
			kill -0 "$pid" 2>/dev/null || finish_step "$pid"
		done
	done
}

# Prints the steps that the round has not finished.
remaining_steps() {
	LC_ALL=C sort -R --random-source=<(yes "$seed") "$folder/steps" | grep -vxFf "$folder/done"
}

# Runs the rest of the round. Fails if the time ends first.
continue_round() {
	local steps step

	mapfile -t steps < <(remaining_steps)
	echo "TEST_SEED=$seed: ${#steps[@]} of the round's $(wc -l <"$folder/steps") steps remain"
	for step in "${steps[@]}"; do
		await_steps $(($(nproc) - 1))
		start_step "$step" || break
	done
	await_steps 0
	[ -z "$(remaining_steps)" ] || return
	start_step soak-last
	await_steps 0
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
trap interrupted=1 INT TERM HUP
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
exit $((interrupted ? 130 : $?))
