#!/usr/bin/env bash
# Compares "log write" of two programs, each with its own collector and a new SQLite log. They take turns.
# "exit" is the time until the writer exits, and "stored" until the collector has also stopped with every line.
# It needs an idle machine, and uses loopback.
#   interop/bench-log-write.sh OLD-PROGRAM NEW-PROGRAM
# PAIRS is the number of turns, 3 by default, and COUNT the number of lines, a million by default.
set -euo pipefail
declare -A programs=([old]=${1:?usage: interop/bench-log-write.sh OLD-PROGRAM NEW-PROGRAM} [new]=$2)
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
export ZYRE_INTERFACE=lo ZYRE_PORT=$((20000 + $$ % 10000)) HOME=$dir XDG_CONFIG_HOME=$dir
seq -f 'INFO request %.0f served path=/api/v1/items status=200 bytes=5120' "${COUNT:-1000000}" >"$dir/lines"

now() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }
record() { echo $(($(now) - began)) >>"$dir/$side $1"; }
median() { sort -n "$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }

sides=(old new)
for _ in $(seq "${PAIRS:-3}"); do
	for side in "${sides[@]}"; do
		zyre=${programs[$side]}
		rm -f "$dir"/log.*
		"$zyre" log collect --db "$dir/log.db" >"$dir/log.out" 2>&1 &
		until grep -qs collects "$dir/log.out"; do
			kill -0 $!
			sleep 0.1
		done
		for _ in 1 2 3 4 5; do
			began=$(now)
			"$zyre" log write --wait 1m line
			record "one line, exit"
		done
		began=$(now)
		"$zyre" log write --wait 1m - <"$dir/lines"
		record "all lines, exit"
		kill $!
		wait $!
		record "all lines, stored"
	done
	sides=("${sides[1]}" "${sides[0]}")
done
printf '| median, ms | old | new |\n|---|---|---|\n'
for row in "one line, exit" "all lines, exit" "all lines, stored"; do
	echo "| $row | $(median "$dir/old $row") | $(median "$dir/new $row") |"
done
