#!/bin/sh
# Tests the Slurm recipe in sim/docs/fuzzing.md on a one-machine cluster. One of eight shards is
# killed and requeued. The merged report must equal the report of an unsharded search.
#
# It needs root and the right to create namespaces. The Slurm daemons get a private network with only
# a loopback interface, and their own /run, key and files. They are stopped at the end.
set -eu
cd "$(dirname "$0")/.."
ordeal=${ORDEAL:-$PWD/build/ordeal} page=$PWD/sim/docs/fuzzing.md runs=${RUNS:-4000}

if [ "${1:-}" != --inside ]; then
	sim/packaging/dependencies.sh install slurm
	exec unshare --net --uts --mount tests/fleet.sh --inside
fi
[ "$(ip -o link show up)" = "" ] || { echo "the network namespace is not private"; exit 1; }
hostname localhost
mount -t tmpfs tmpfs /run
ip link set lo up
# Slurm resolves names with AI_ADDRCONFIG, which needs an address other than 127.0.0.1.
ip address add 127.0.0.2/8 dev lo

place=$(mktemp -d)
daemons=
finish() {
	status=$?
	scancel --quiet --user="$(id -un)" 2>/dev/null || true
	for pid in $daemons; do kill "$pid" 2>/dev/null && wait "$pid" 2>/dev/null || true; done
	[ $status = 0 ] || tail -n 20 "$place"/*.log
	rm -rf "$place"
	exit $status
}
trap finish EXIT
trap 'exit 130' INT TERM

# ---- A cluster -----------------------------------------------------------------------------------

export SLURM_CONF=$place/slurm.conf
cat >"$SLURM_CONF" <<CONF
ClusterName=fleet
SlurmctldHost=$(hostname -s)(127.0.0.1)
SlurmctldPort=26817
SlurmdPort=26818
SlurmUser=root
AuthInfo=socket=$place/munge,cred_expire=5
StateSaveLocation=$place/state
SlurmdSpoolDir=$place/spool
SlurmctldPidFile=$place/slurmctld.pid
SlurmdPidFile=$place/slurmd.pid
SlurmdParameters=config_overrides
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
MpiDefault=none
ReturnToService=2
NodeName=$(hostname -s) NodeAddr=127.0.0.1 CPUs=8
PartitionName=all Nodes=ALL Default=YES
CONF
chmod 755 "$place"
mkdir "$place/state" "$place/spool"
dd if=/dev/urandom of="$place/key" bs=1024 count=1 2>/dev/null
chmod 400 "$place/key"

munged --foreground --force --key-file="$place/key" --socket="$place/munge" \
	--pid-file="$place/munged.pid" --seed-file="$place/seed" --log-file="$place/munged.log" \
	2>/dev/null &
daemons=$!
slurmctld -D >"$place/slurmctld.log" 2>&1 &
daemons="$! $daemons"
slurmd -D >"$place/slurmd.log" 2>&1 &
daemons="$! $daemons"

# Waits until a line of sh says yes; a machine that is busy may take its time.
await() {
	for _ in $(seq 600); do
		if eval "$1"; then return; fi
		sleep 0.5
	done
	echo "timed out waiting for: $1"
	exit 1
}
await 'sinfo --noheader --format=%T 2>/dev/null | grep -qE "idle|mixed"'

# ---- Eight shards --------------------------------------------------------------------------------

mkdir "$place/jobs"
cd "$place/jobs"
PATH=$(dirname "$ordeal"):$PATH
awk '/^```/ {on = 0} on; /^```bash fuzz.sbatch/ {on = 1}' "$page" |
	sed "s/--runs [0-9]*/--runs $runs/; \$s/\$/ \& echo \$! >\$i.pid; wait \$!/" \
		>fuzz.sbatch
job=$(sbatch --parsable fuzz.sbatch)

# The third one dies in the middle, as with its machine, and its scheduler begins it again.
await '[ -s 3.db ] && [ -s 3.pid ]'
sleep 2
kill -KILL "$(cat 3.pid)"
echo "killed shard 3"
await 'scontrol show job "${job}_3" | grep -q "JobState=FAILED"'
ordeal merge ./*.db | grep "^shard 3/8"
scontrol requeue "${job}_3"
await '[ -z "$(squeue --noheader)" ]'

ordeal merge ./*.db --verbose >merged.txt
echo "merged report of the eight shards:"
head -n 4 merged.txt
ordeal fuzz --protocol raft --runs "$runs" --verbose | diff - merged.txt
echo "an unsharded search prints the same report"
