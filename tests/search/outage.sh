#!/bin/sh
# A single node for read-only workloads, whose planted bugs make it hang or fall behind. $1 is the
# cost of an event that it declares.
#
# With a bug, each execution of a run adds a line to the file "executions". The Nth one waits in real
# time at its boot while the file "hold-N" exists, and after 1.5 simulated seconds while "hold-late"
# exists. It creates the file "held" meanwhile.

hold() {
	while [ -e "$1" ]; do
		: >held
		sleep 0.02
	done
}

boot() {
	bug=${line#*\"bugs\":\[} bug=${bug%%]*} free=0 last=0
	[ "$bug" ] || { echo '[]' && return; }
	echo >>executions
	execution=$(wc -l <executions)
	[ "$bug" = '"hangs-twice"' ] && [ "$execution" -le 2 ] && bug='"hangs"'
	[ "$bug" = '"hangs-later"' ] && [ "$execution" -gt 2 ] && bug='"hangs"'
	hold "hold-$execution"
	echo '[{"do":"timer","name":"late","after":1500000000}]'
}

respond() {
	echo "[{\"do\":\"apply\",\"index\":0,\"id\":\"$1\",\"data\":\"$data\"}]"
}

request() {
	id=${line#*\"id\":\"} id=${id%%\"*} data=${line#*\"data\":\"} data=${data%%\"*}
	now=${line#*\"now\":} now=${now%%[,\}]*}
	case $bug in
	'"hangs"') echo '[]' ;;
	'"slow"')
		[ "$id" -gt "$last" ] || { echo '[]' && return; } # A retry keeps its place.
		last=$id free=$(((free > now ? free : now) + 90000000))
		echo "[{\"do\":\"timer\",\"name\":\"served\",\"key\":$id,\"after\":$((free - now))}]"
		;;
	*) respond "$id" ;;
	esac
}

while read -r line <&3; do
	case $line in
	*'"event":"hello"'*)
		printf '{"version":1,"name":"outage","timeout":100000000,"nodes_max":1,"bugs":['
		printf '{"name":"%s","breaks":"liveness"},' hangs hangs-twice hangs-later slow
		printf '{"name":"waits","breaks":"liveness"}],"timers":["late","served"],'
		echo "\"event_cost\":$1}"
		;;
	*'"event":"boot"'*) boot ;;
	*'"event":"request"'*) request ;;
	*'"name":"served"'*) id=${line#*\"key\":} && respond "${id%%[,\}]*}" ;;
	*) hold hold-late && echo '[]' ;;
	esac >&4
done
