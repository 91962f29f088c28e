#!/usr/bin/env bash
# Compares "log write" of two programs, each with its own collector and a new SQLite log. They take turns.
# "exit" is the time until the writer exits, and "stored" until the collector has also stopped with every line.
# The steady rows are for 400 lines in 20 s, and count what the collector passes to write calls.
# It needs Linux and an idle machine, and uses loopback.
#   interop/bench-log-write.sh OLD-PROGRAM NEW-PROGRAM
# PAIRS is the number of turns, 3 by default, and COUNT the number of lines, a million by default.
# SAMPLE is a log file for the row of --parse, instead of the generated lines.
set -euo pipefail
declare -A programs=([old]=${1:?usage: interop/bench-log-write.sh OLD-PROGRAM NEW-PROGRAM} [new]=$2)
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
export ZYRE_INTERFACE=lo ZYRE_PORT=$((20000 + $$ % 10000)) HOME=$dir XDG_CONFIG_HOME=$dir
seq -f 'INFO request %.0f served path=/api/v1/items status=200 bytes=5120' "${COUNT:-1000000}" >"$dir/lines"

now() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }
record() { echo $(($(now) - began)) >>"$dir/$side $1"; }
written() { awk '$1 == "wchar:" { print $2 }' "/proc/$1/io"; }
cpu_ms() { cat "/proc/$1"/task/*/schedstat | awk '{ ns += $1 } END { print int(ns / 1e6) }'; }
steady_lines() {
	local n never
	exec {never}<> <(:)
	for ((n = 0; n < 400; n++)); do
		echo "sensor $((n % 12)) reads $((n * 37 % 1000)) mbar"
		read -r -t 0.05 -u "$never" || true # Unlike sleep, it starts no process.
	done
}
# cpu_of COMMAND… prints the CPU time of a command in ms.
cpu_of() {
	local TIMEFORMAT='%3U %3S'
	{ time "$@" 2>&3; } 3>&2 2>"$dir/time"
	awk '{ print int(($1 + $2) * 1000) }' "$dir/time"
}
median() { sort -n "$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }

start_collector() {
	rm -f "$dir"/log.*
	"$zyre" log collect --db "$dir/log.db" >"$dir/log.out" 2>&1 &
	collector=$!
	until grep -qs collects "$dir/log.out"; do
		kill -0 "$collector"
		sleep 0.1
	done
}

stop_collector() {
	kill "$collector"
	wait "$collector"
}

sides=(old new)
for _ in $(seq "${PAIRS:-3}"); do
	for side in "${sides[@]}"; do
		zyre=${programs[$side]}
		start_collector
		for _ in 1 2 3 4 5; do
			began=$(now)
			"$zyre" log write --wait 1m line
			record "one line, exit"
		done
		began=$(now)
		"$zyre" log write --wait 1m - <"$dir/lines"
		record "all lines, exit"
		stop_collector
		record "all lines, stored"

		start_collector
		bytes=$(written "$collector") cpu=$(cpu_ms "$collector")
		writer=$(steady_lines | cpu_of "$zyre" log write --wait 1m -)
		echo $((($(written "$collector") - bytes) / 400)) >>"$dir/$side steady, bytes per line"
		echo $((writer + $(cpu_ms "$collector") - cpu)) >>"$dir/$side steady, CPU time of both"
		head -n 200000 "${SAMPLE:-$dir/lines}" | cpu_of "$zyre" log write --parse --wait 1m - >>"$dir/$side --parse, CPU time"
		stop_collector
	done
	sides=("${sides[1]}" "${sides[0]}")
done
printf '| median, ms | old | new |\n|---|---|---|\n'
for row in "one line, exit" "all lines, exit" "all lines, stored" "steady, CPU time of both" "steady, bytes per line" "--parse, CPU time"; do
	echo "| $row | $(median "$dir/old $row") | $(median "$dir/new $row") |"
done
