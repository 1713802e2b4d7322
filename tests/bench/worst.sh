#!/bin/sh
# Measures the CPU time of the default `ordeal worst raft paxos 2pc`, with its plots.
# Usage: worst.sh ORDEAL FILE.tsv NAME. It appends to the file.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

seconds=$(cpu_seconds "$ordeal" worst raft paxos 2pc --jobs 1)
report "$name" "$seconds" "CPU seconds"
report_at_least "$name.margin" "$(calculate "30 * $slowness / $seconds")" "times within 30 s" 1
