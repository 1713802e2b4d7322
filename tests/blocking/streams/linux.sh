#!/bin/sh
# Runs a peer on Linux with the faults of cases.txt, in new network namespaces: linux.sh COMMAND...
set -eu
PATH=$PATH:/usr/sbin:/sbin
if [ "$1" != --inside ]; then
	exec unshare --map-root-user --net --mount --pid --fork --kill-child "$0" --inside "$@"
fi
shift
mount -t tmpfs none /run
start=$(($(date +%s) + 15))

at() { sleep "$(date +%s.%N | awk -v end=$((start + $1)) '{ print (end > $1 ? end - $1 : 0) }')"; }

# Without ARP, a link silently drops all packets if its ends have different hardware addresses.
heal() { ip link set "to$1" address 02:00:00:00:00:01 arp off up; }
cut_off() { ip link set "to$1" address 02:00:00:00:00:02; }

# boot NODE NAMESPACE
boot() {
	ip netns add "$2"
	ip link add "to$1" type veth peer name wire netns "$2"
	ip address add 10.0.0.1 peer "10.0.0.$1" dev "to$1"
	ip -n "$2" address add "10.0.0.$1/24" dev wire
	ip -n "$2" link set lo up
	ip -n "$2" link set wire address 02:00:00:00:00:01 arp off up
	heal "$1"
}

for node in 2 3 4 5 6; do
	boot $node n$node
	ip netns exec n$node "$@" n$node $start &
done
"$@" n1 $start &
at 2
for node in 3 4 5; do cut_off $node; done
at 3
ip link delete to5
boot 5 rebooted
at 5
heal 3
at 990
