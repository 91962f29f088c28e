#!/bin/sh
# Passes if each host has the 40 notes of every host. "zyre tester app" runs it in the parent
# directory of the hosts' directories.
want=$((40 * ZYRE_TESTER_HOSTS))
status=0
for host in host-*; do
	have=$(sort -u "$host/notes.txt" | wc -l)
	echo "$host has $have of $want notes"
	[ "$have" -eq "$want" ] || status=1
done
exit $status
