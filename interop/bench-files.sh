#!/usr/bin/env bash
# Measures how the CPU time of zyre publish, receive and track grows with the number of
# files, and what they use when idle. It reads /proc, so it needs Linux.
#   interop/bench-files.sh [COUNT...]      1000 and 10000 files by default
# REST is the number of idle seconds, 60 by default. PER_FOLDER is the number of files in each
# subdirectory; by default all are in one. The files are in a directory under TMPDIR, by default /dev/shm.
# ZYRE is the program to measure; if it is unset, the script builds one.
set -euo pipefail
rest=${REST:-60} per_folder=${PER_FOLDER:-1000000}
export ZYRE_INTERFACE=lo TMPDIR=${TMPDIR:-/dev/shm}
(($#)) || set -- 1000 10000

dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)
cd "$dir"
port=$((20000 + $$ % 10000))

# used prints the CPU time of a process so far, in microseconds.
used() { cat /proc/"$1"/task/*/schedstat | awk '{ sum += $1 } END { printf "%.0f", sum / 1000 }'; }

# await waits up to five minutes for a number of lines with a word in a log.
await() {
	for _ in $(seq 1500); do
		(($(grep -c "$2" "$3") >= $1)) && return
		sleep 0.2
	done
	echo "bench-files: $3 has fewer than $1 lines with $2" >&2
	exit 1
}

# start starts zyre with a log, and records its process under the name of that log.
declare -A pid
start() {
	: >"$1.log"
	"$zyre" "${@:2}" >"$1.log" 2>&1 &
	pid[$1]=$!
}

printf '%-8s %-14s %10s %14s\n' files command 'time (ms)' 'idle (%)'
for count; do
	rm -rf src inbox copy
	for ((i = 0; i < count; i++)); do
		((i % per_folder)) || mkdir -p "src/$((i / per_folder))"
		echo "$i" >"src/$((i / per_folder))/file-$i"
	done
	start alone publish src --stay --port $((port + 1))
	start receive receive inbox --port $port
	await 1 READY receive.log
	start publish publish src --stay --port $port
	await "$count" DELIVERED receive.log
	start track track --read-only src copy
	await "$count" DELIVERED track.log
	sleep 3

	declare -A busy
	for name in "${!pid[@]}"; do busy[$name]=$(used "${pid[$name]}"); done
	sleep "$rest"
	for name in alone publish receive track; do
		idle=$(($(used "${pid[$name]}") - busy[$name]))
		awk -v count="$count" -v name="${name/alone/publish, alone}" -v busy="${busy[$name]}" -v idle="$idle" -v rest="$rest" \
			'BEGIN { printf "%-8d %-14s %10.0f %14.2f\n", count, name, busy / 1000, idle / rest / 10000 }'
	done
	kill "${pid[@]}"
	wait
done
