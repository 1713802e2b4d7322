#!/bin/sh
# Runs ./silence on Linux, in two new network namespaces: silence.sh SEED CASES
# n1 gives up its address after the last connection, so it silently drops all later packets.
set -eu
PATH=$PATH:/usr/sbin:/sbin
if [ "$1" != --inside ]; then
	exec unshare --map-root-user --net --mount --pid --fork --kill-child "$0" --inside "$@"
fi
mount -t tmpfs none /run
ip netns add n1
ip link add wire type veth peer name wire netns n1
ip address add 10.0.0.2/24 dev wire
ip -n n1 address add 10.0.0.1/24 dev wire
ip link set wire address 02:00:00:00:00:01 arp off up
ip -n n1 link set wire address 02:00:00:00:00:01 arp off up
export SILENCE='ip address flush dev wire'
ip netns exec n1 ./silence n1 "$2" "$3" &
./silence n2 "$2" "$3"
