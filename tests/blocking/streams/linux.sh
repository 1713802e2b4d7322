#!/bin/sh
# Runs a peer on Linux with the faults of cases.txt, in new network namespaces: linux.sh COMMAND...
# It needs Debian's vdeplug and vde-wirefilter, and access to /dev/net/tun.
set -eu
PATH=$PATH:/usr/sbin:/sbin
if [ "$1" != --inside ]; then
	exec unshare --map-root-user --net --mount --pid --fork --kill-child "$0" --inside "$@"
fi
shift
mount -t tmpfs none /run
start=$(($(date +%s) + 20))

at() { sleep "$(date +%s.%N | awk -v end=$((start + $1)) '{ print (end > $1 ? end - $1 : 0) }')"; }

# Without ARP, a link silently drops all packets if its ends have different hardware addresses.
heal() { ip link set "to$1" address 02:00:00:00:00:01 arp off up; }
cut_off() { ip link set "to$1" address 02:00:00:00:00:02; }

# lossy_link NODE NAMESPACE PERCENT. It delays each packet by 3 ms.
lossy_link() {
	for name in "to$1" wire; do ip tuntap add mode tap name "$name"; done
	dpipe vde_plug "tap://to$1" = wirefilter -d 3 -l "$3" = vde_plug tap://wire >/dev/null &
	sleep 1
	ip link set wire netns "$2"
}

# boot NODE NAMESPACE [PERCENT OF LOST PACKETS]
boot() {
	ip netns add "$2"
	if [ $# = 3 ]; then lossy_link "$@"; else ip link add "to$1" type veth peer name wire netns "$2"; fi
	ip address add 10.0.0.1 peer "10.0.0.$1" dev "to$1"
	ip -n "$2" address add "10.0.0.$1/24" dev wire
	ip -n "$2" link set lo up
	ip -n "$2" link set wire address 02:00:00:00:00:01 arp off up
	heal "$1"
	ip route replace "10.0.0.$1" dev "to$1" congctl cubic
}

for node in 2 3 4 5 6 7 8 9 10 11 12; do
	case $node in
	9 | 10) boot $node n$node 1 ;;
	11 | 12) boot $node n$node 5 ;;
	*) boot $node n$node ;;
	esac
	ip netns exec n$node "$@" n$node $start &
	case $node in 7 | 8) killed="${killed:-} $!" ;; esac
done
"$@" n1 $start &
at 2
for node in 3 4 5; do cut_off $node; done
# shellcheck disable=SC2086
kill -9 $killed
at 3
ip link delete to5
boot 5 rebooted
at 4
cut_off 8
at 5
heal 3
at 990
