# shellcheck shell=sh disable=SC2154 # run.sh sets from, node and seconds.
# Runs a cluster on copies of saved disks, in private namespaces. run.sh describes the cluster.
# Each node has its own address and its own /node, /tmp, /var/tmp, /run and /dev/shm, in memory.
# The host's files are read-only, and its network is not reachable. Nothing remains afterwards.

missing=

fail() {
	echo "run.sh: $*" >&2
	exit 2
}

# project [PATH]: finds the project, whose files the servers may use. PATH leads there from the result
# folder in which Ordeal wrote this report.
project() {
	results=$(dirname "$0")/..
	if [ -z "${PROJECT_DIR-}" ] && [ $# -gt 0 ] && [ -e "$results/verdict.json" ]; then
		PROJECT_DIR=$results/$1
	fi
	PROJECT_DIR=$(CDPATH='' cd -P -- "${PROJECT_DIR:-.}" && pwd) || fail "PROJECT_DIR names no folder"
	case $PROJECT_DIR in # These would cover a node's own folders.
	/ | /tmp | /var | /var/tmp | /run | /dev/shm) PROJECT_DIR=$(cd "$(dirname "$0")" && pwd -P) ;;
	esac
	export PROJECT_DIR
}

# need VARIABLE MEANING: the report omits this value, so the environment must have it.
need() {
	printenv "$1" >/dev/null || missing="$missing
  export $1=...  # $2"
}

# Fills the new directory $root$1 with the node's own files in $disk$1, and links to the host's.
merge() {
	mkdir "$root$1" || return
	if [ -d "$1" ]; then
		find "$1/" -mindepth 1 -maxdepth 1 -printf '/.host%p\0' |
			xargs -0 -r ln -s -t "$root$1" || return
	fi
	for file in "$disk$1"/* "$disk$1"/.[!.]* "$disk$1"/..?*; do
		[ -e "$file" ] || continue
		file=${file#"$disk"}
		rm -f "$root$file"
		if [ "$file" = /var/tmp ]; then
			mkdir "$root$file"
		elif [ -d "$disk$file" ]; then
			merge "$file"
		else
			cp -p "$disk$file" "$root$file"
		fi || return
	done
}

# Builds a node's root directory in $root from the host's and from $disk.
mount_root() {
	mkdir "$root/.host" && mount --rbind / "$root/.host" || return
	for top in /*; do
		if [ -L "$top" ] && [ ! -e "$disk$top" ]; then
			cp -P "$top" "$root$top"
		elif [ -d "$top" ] && { [ ! -e "$disk$top" ] || [ "$top" = /dev ]; }; then
			mkdir "$root$top" && mount --rbind "$top" "$root$top"
		fi || return
	done
	for top in "$disk"/*; do
		top=${top#"$disk"}
		case $top in
		/dev) ;;
		/node | /tmp | /run) mkdir "$root$top" ;;
		*) if [ -d "$disk$top" ]; then merge "$top"; else cp -p "$disk$top" "$root"; fi ;;
		esac || return
	done
	for top in /node /tmp /var/tmp; do
		mount --bind "$disk$top" "$root$top" || return
	done
	for top in /run /dev/shm; do
		mount -t tmpfs memory "$root$top" && cp -a "$disk$top/." "$root$top" || return
	done
}

connect() {
	touch "$work/$1/net" "$work/$1/uts" "$work/$1/ipc" &&
		unshare --net="$work/$1/net" --uts="$work/$1/uts" --ipc="$work/$1/ipc" hostname "$1" &&
		ip link add name "$1" type veth peer name eth0 netns "$work/$1/net" &&
		ip link set dev "$1" master cluster up &&
		nsenter --net="$work/$1/net" sh -ec "ip address add $2/24 dev eth0
			ip link set dev eth0 up; ip link set dev lo up
			(echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start) 2>/dev/null || true"
}

# machine NODE ADDRESS: creates a node with a copy of its saved disk.
machine() {
	root=$work/$1/root disk=$work/$1/disk
	{
		mkdir -p "$root" "$disk" && mount -t tmpfs root "$root" &&
			mount -t tmpfs -o nr_inodes=1m disk "$disk" &&
			cp -a --no-preserve=ownership "$here/disks/$from/$1/." "$disk" &&
			mkdir -p "$disk/node" "$disk/tmp" "$disk/var/tmp" "$disk/run/lock" "$disk/dev/shm" &&
			mount_root && mount -o remount,bind,ro "$root" && connect "$1" "$2"
	} || fail "cannot set up $1"
}

# share NODE PATH: shows a file or directory of the host that a private folder would hide.
share() {
	mkdir -p "$work/$1/root${2%/*}"
	if [ -L "$2" ]; then
		cp -P "$2" "$work/$1/root$2"
	elif [ -d "$2" ]; then
		mkdir -p "$work/$1/root$2" && mount --rbind "$2" "$work/$1/root$2"
	elif [ -e "$2" ]; then
		touch "$work/$1/root$2" && mount --bind "$2" "$work/$1/root$2"
	else
		echo "run.sh: $1 may need $2, which this computer lacks" >&2
	fi
}

# on NODE COMMAND...: runs a command in a node's /node. The user is not root, as some servers demand.
on() {
	on=$work/$1
	shift
	nsenter --net="$on/net" --uts="$on/uts" --ipc="$on/ipc" \
		unshare --user --map-user=1000 --map-group=1000 --root="$on/root" --wd=/node -- "$@"
}

# server NODE NAME VARIABLE=VALUE... COMMAND...: starts a server in the background.
server() {
	echo "== $1: starting $2"
	rm -f "$work/$1/stopped"
	(
		server=$1 name=$2
		shift 2
		on "$server" env -i -- "$@"
		status=$?
		[ -e "$work/$server/stopped" ] && exit
		echo "== $name exited with status $status"
		[ -e "$work/$server/ready" ] && phase=ready || phase=starting
		echo "$status $phase" >>"$work/$server/exited"
	) </dev/null 2>&1 | tee -a "$work/$1/log" | sed -u "s/^/$1| /" &
}

# reported_exit STATUS LINE: describes the exit in the report. Numbers, paths and hidden values vary.
reported_exit() {
	reported_status=$1
	reported_words=$(printf '%s\n' "$2" | tr ' ' '\n' | grep -v '[0-9/$]' | grep -Eo '[A-Za-z]{4,}')
}

# is_reported NODE STATUS
is_reported() {
	[ "$2" = "${reported_status-}" ] || return
	if [ -z "$reported_words" ]; then # A silent exit has no complaint about a missing file.
		! tail -n 5 "$work/$1/log" | grep -Eiq 'no such file|not ?found|unable to access' || return
	fi
	for word in $reported_words; do
		grep -Fq "$word" "$work/$1/log" || return
	done
}

# classify NODE: tells a failure from a server that could not start, if one has exited.
classify() {
	[ -s "$work/$1/exited" ] || return 0
	for _ in $(seq 100); do # The log lags behind.
		grep -qs '== .* exited with status' "$work/$1/log" && break
		sleep 0.1
	done
	read -r status phase <"$work/$1/exited"
	if is_reported "$1" "$status"; then
		touch "$work/repeated"
	elif [ "$phase" = starting ] || [ "$status" = 126 ] || [ "$status" = 127 ]; then
		echo "$1" >"$work/unstarted"
	else
		echo "== $1: this exit differs from the report"
		touch "$work/exited"
	fi
}

processes() {
	for process in /proc/[0-9]*; do
		# shellcheck disable=SC3013 # Linux's shells have -ef.
		[ "$process/ns/net" -ef "$work/$1/net" ] && echo "${process#/proc/}"
	done
}

# stop NODE [excused]: like kill -9 of all its processes. An excused server may have exited.
stop() {
	echo "== $1: killing its processes"
	touch "$work/$1/stopped"
	processes "$1" | xargs -r sh -c 'kill -9 "$@"' sh 2>/dev/null
	sleep 0.2
	if [ -z "${2-}" ] || [ ! -e "$work/$1/ready" ]; then classify "$1"; fi
	rm -f "$work/$1/exited" "$work/$1/ready"
	: >"$work/$1/log"
}

# ready NODE PATTERN PORT: waits for a log line or else for a port. All calls share 30 s.
ready() {
	while [ ! -e "$work/$1/exited" ] && [ ! -e "$work/$node/exited" ]; do
		if [ "$2" ]; then
			grep -Eqs -e "$2" "$work/$1/log" && touch "$work/$1/ready" && return
		elif [ "$3" = 0 ]; then
			return
		elif nsenter --net="$work/$1/net" ss -Hltn "sport = :$3" | grep -q .; then
			touch "$work/$1/ready"
			return
		fi
		if [ $((polls += 1)) -gt 300 ]; then
			echo "== $1: not ready after 30 s"
			return
		fi
		sleep 0.1
	done
}

# operator NODE NAME VARIABLE=VALUE... COMMAND...: runs a command for at most 30 s.
operator() {
	echo "== $1: running $2"
	(
		operator=$1
		shift 2
		on "$operator" timeout 30 env -i -- "$@"
	) </dev/null 2>&1 | sed -u "s/^/$1| /"
}

# allocate NODE PATH OFFSET LENGTH: reserves space that the saved file has as a hole.
allocate() {
	fallocate --keep-size --offset "$3" --length "$4" "$work/$1/disk$2"
}

# resize_disk NODE SIZE FILES. The disk's current options name a user of the host, so mount ignores them.
resize_disk() {
	mount --options-mode ignore -o "remount,size=$2,nr_inodes=$3" "$work/$1/disk" ||
		fail "cannot resize the disk of $1"
}

fill_disk() {
	echo "== $1: the disk is full"
	# shellcheck disable=SC2046 # Two numbers.
	set -- "$1" $(df -k --output=used,iused "$work/$1/disk" | tail -n 1)
	resize_disk "$1" "$(($2 > 0 ? $2 : 1))k" "$3"
}

free_disk() {
	echo "== $1: the disk has space again"
	resize_disk "$1" 50% 1m
}

# fail_syncs NODE: the syncs of its processes and of their new children fail with EIO.
fail_syncs() {
	: >"$work/$1/strace"
	strace -f -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:error=EIO \
		-p "$(processes "$1")" 2>>"$work/$1/strace" &
	echo $! >"$work/$1/tracer"
	until [ -s "$work/$1/strace" ]; do sleep 0.1; done
	sleep 0.1 # For its other processes.
	if grep -q attached "$work/$1/strace"; then
		echo "== $1: syncs fail"
	else
		echo "run.sh: warning: cannot make the syncs of $1 fail: $(cat "$work/$1/strace")" >&2
	fi
}

restore_syncs() {
	read -r tracer <"$work/$1/tracer"
	{ kill "$tracer" && wait "$tracer"; } 2>/dev/null
	echo "== $1: syncs work again"
}

# watch SECONDS: waits, unless the failing node's server has exited.
watch() {
	ticks=$(($1 * 10))
	while [ $((ticks -= 1)) -ge 0 ] && [ ! -e "$work/$node/exited" ]; do
		sleep 0.1
	done
}

isolate() {
	findmnt -rno TARGET | while read -r target; do
		target=$(printf '%s\n' "$target" | sed 's/\\x20/ /g')
		case $target in
		/proc | /proc/*) ;;
		*) mount -o remount,bind,ro "$target" 2>/dev/null || [ ! -w "$target" ] ||
			echo "run.sh: warning: $target stays writable" >&2 ;;
		esac
	done
	[ ! -w "$work" ] || fail "cannot make the host's files read-only"
	{
		mount -t tmpfs work "$work" && mount --make-unbindable "$work" &&
			ip link add name cluster type bridge && ip link set dev cluster up
	} || fail "cannot create the private network"
	# A saved PID file must not name one of the new processes.
	(echo 30000 >/proc/sys/kernel/ns_last_pid) 2>/dev/null
}

# Runs this script again as the first process of new namespaces. All others end with it.
enter() {
	for tool in unshare nsenter findmnt mount ip ss hostname; do
		command -v $tool >/dev/null || fail "$tool is missing; install util-linux and iproute2"
	done
	set -- unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc "$@"
	unshare --map-root-user --net --mount --pid --fork --mount-proc true ||
		fail "this user may not create namespaces; try again as root"
	CLUSTER_WORK=$(mktemp -d) || exit 2
	export CLUSTER_WORK
	trap 'rmdir "$CLUSTER_WORK"' EXIT
	trap 'exit 130' INT TERM
	"$@"
	exit
}

main() {
	[ -z "$missing" ] || fail "the report omits these values; set them, and try again:$missing"
	PATH=$PATH:/usr/sbin:/sbin
	here=$(cd "$(dirname "$0")" && pwd)
	if [ $$ != 1 ] || [ -z "${CLUSTER_WORK-}" ]; then
		enter sh "$0" "$@"
	fi
	work=$CLUSTER_WORK polls=0
	trap 'exit 130' INT TERM
	while [ $# -gt 0 ]; do
		case $1 in
		--from) from=${2-} ;;
		--on) node=${2-} ;;
		--wait) seconds=${2-} ;;
		-*) fail "usage: run.sh [--from boot|failure] [--on NODE] [--wait SECONDS] [COMMAND...]" ;;
		*) break ;;
		esac
		[ $# -gt 1 ] || fail "$1 needs a value"
		shift 2
	done
	case $from in boot | failure) ;; *) fail "--from accepts boot and failure" ;; esac
	case $seconds in '' | 0?* | *[!0-9]*) fail "--wait accepts a whole number of seconds" ;; esac
	case $node in n[1-9] | n[1-9][0-9]) ;; *) fail "--on accepts a node, such as n1" ;; esac
	[ -d "$here/disks/$from/$node" ] || fail "disks/$from has no node $node"
	isolate
	"from_$from"
	if [ $# -gt 0 ] && [ ! -e "$work/$node/exited" ]; then
		echo "== $node: running $*"
		on "$node" env HOME=/node "$@"
		echo "== $node: the command exited with status $?"
	fi
	watch "$seconds"
	sleep 0.2 # For the last log lines.
	for each in "$work"/n*; do classify "${each##*/}"; done
	[ -e "$work/repeated" ] && exit 1
	[ -e "$work/unstarted" ] &&
		fail "the server of $(cat "$work/unstarted") could not start; that is not the reported failure"
	[ -e "$work/exited" ] && exit 1
	echo "== no server has exited"
}
