#!/bin/sh
# An external node that responds to round 7 of every node at its boot. At a request, it reports that
# it has counted as many responses as the file needed.txt says.
hello='"version":1,"name":"counts","timeout":100000000'
observes='"observes":["round_answered","quorum_counted"]'
count="{\"do\":\"observe\",\"type\":\"quorum_counted\",\"fields\":[7,1,$(cat needed.txt)]}"

answer() {
	printf '{"do":"observe","type":"round_answered","fields":[%d,7,1]}' "$1"
}

while read -r line <&3; do
	case $line in
	*'"event":"hello"'*) echo "{$hello,$observes}" ;;
	*'"event":"boot"'*) echo "[$(answer 0),$(answer 1),$(answer 2)]" ;;
	*'"event":"request"'*) echo "[$count]" ;;
	*) echo '[]' ;;
	esac >&4
done
