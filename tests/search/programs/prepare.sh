#!/bin/sh
# Writes a small system under test and its scenario, s.yaml, into the current folder.
#
#     prepare.sh builtin correct|violated
#     prepare.sh plugin FLAW         see plugin.c
#     prepare.sh node MODE           see tests/external/server.sh
#     prepare.sh server FLAW         see tests/selftest/programs/flaw.h
#     prepare.sh intrusive ACTION    see tests/supervisor/servers/intrusive.c
set -eu
top=$(realpath "$(dirname "$0")/../../..")
workload='clients: 2, rate: 20/s, arrival: poisson, keys: 1, mix: {read: 50%, write: 50%}'
faults='{at: 100ms, pause: n1, for: 10ms}'
run='duration: 500ms'

exec >s.yaml
printf 'scenario: 1\nname: s\nexpect: [safe]\n'
case $1 in
builtin)
	echo 'cluster: {protocol: raft, nodes: 3, app: register, options: {pre_vote: false}}'
	[ "$2" = correct ] || echo 'bugs: [raft.ignores-log]'
	faults='{at: 500ms, partition: [[follower], [rest]], for: 2s}'
	run='duration: 4s, heal: 3500ms'
	;;
plugin)
	cc -shared -fPIC -I"$top" -DFLAW="$2" -o plugin.so "$top/tests/search/programs/plugin.c"
	echo 'cluster: {protocol: ./plugin.so, nodes: 1, app: register}'
	;;
node)
	cp "$top/tests/external/server.sh" .
	echo "cluster: {exec: sh server.sh $2, nodes: 1, app: register}"
	;;
server)
	cc -D_GNU_SOURCE -I"$top" -o server "$top/tests/selftest/programs/stalling_server.c"
	cat <<-END
		cluster: {nodes: 1}
		server: {command: ./server $2 all write 0 1000000000 1, ports: {client: 8000},
		  timeout: 100ms, client: {type: http, read: {path: '/read/{{key}}'},
		    write: {path: '/write/{{key}}/{{value}}'}}}
	END
	;;
intrusive)
	cc -D_GNU_SOURCE -pthread -o server "$top/tests/supervisor/servers/intrusive.c"
	printf 'cluster: {nodes: 1}\nserver: {command: ./server %s pause, timeout: 50ms}\n' "$2"
	workload='clients: 0' faults='' run='duration: 10ms, safety_only: true'
	;;
*) echo "unknown kind '$1'; accepted: builtin, plugin, node, server, intrusive" >&2 && exit 2 ;;
esac
printf 'workload: {%s}\nfaults: [%s]\nrun: {%s, seeds: 1..3}\n' "$workload" "$faults" "$run"
