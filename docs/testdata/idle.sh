# shellcheck shell=bash
# Functions that measure an idle process, which must have a network namespace with an eth0 to itself.

# idle_counters prints the bytes and packets of a process's interface, and its voluntary context switches.
idle_counters() {
	awk '$1 == "eth0:" { bytes = $2 + $10; packets = $3 + $11 } $1 == "voluntary_ctxt_switches:" { switches += $2 }
		END { print bytes, packets, switches }' "/proc/$1/net/dev" "/proc/$1"/task/*/status
}

# measure_idle watches a process for a number of seconds.
measure_idle() {
	local before
	before=$(idle_counters "$1")
	sleep "$2"
	echo "$before $(idle_counters "$1")" | awk -v s="$2" '{
		printf "idle device, traffic: %.2f MB a day (%d bytes in %d packets)\n", ($4 - $1) / s * 86400 / 1e6, $4 - $1, $5 - $2
		printf "idle device, wake-ups: %.2f per second\n", ($6 - $3) / s }'
}
