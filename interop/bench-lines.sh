#!/usr/bin/env bash
# Compares the time from the start of a publisher until its subscriber has written the last line to a file, for
# zyre and Mosquitto (QoS 0, with a broker that is already running). They take turns, and a lost line is an error.
# It also times a whisper to a full ID, beside that of OLD-PROGRAM if one is given.
# It needs Linux, mosquitto, mosquitto-clients and an idle machine, and uses loopback.
#   interop/bench-lines.sh [OLD-PROGRAM]
# TURNS is the number of turns, 3 by default, and COUNT the number of lines of 64 bytes, 300,000 by default.
# ZYRE is the program to measure; if it is unset, the script builds one.
set -euo pipefail
old=${1:-} count=${COUNT:-300000}
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)
port=$((20000 + $$ % 10000))
export ZYRE_INTERFACE=lo ZYRE_PORT=$port HOME=$dir XDG_CONFIG_HOME=$dir PATH=$PATH:/usr/sbin
seq -f '%064.0f' "$count" >"$dir/lines"
sed 's/.*/{"jsonrpc":"2.0","method":"publish","params":{"topic":"t","text":"&"}}/' "$dir/lines" >"$dir/requests"

rows=()
now() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }
median() { sort -n "$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
record() {
	local took=$(($(now) - began))
	[[ -e $dir/$1 ]] || rows+=("$1")
	echo "$took" >>"$dir/$1"
}
# await PATTERN FILE waits until the latest background job has caused a line.
await() {
	until grep -qs "$1" "$2"; do
		kill -0 $!
		sleep 0.05
	done
}

# measure ROW INPUT COMMAND… runs a publisher for the subscriber that is the latest background job.
measure() {
	local row=$1 input=$2 subscriber=$!
	shift 2
	began=$(now)
	"$@" <"$dir/$input" >/dev/null
	wait "$subscriber" || echo "$row: the subscriber has failed" >&2
	record "$row"
	[[ $(grep -c '[0-9]\{64\}' "$dir/out") == "$count" ]] || { echo "$row: lines are missing" >&2; exit 1; }
	rm "$dir/out"
}

subscribe() {
	"$zyre" sub t --count "$count" --for 5m "$@" >"$dir/out" &
	await READY "$dir/out"
}

# Without a limit on its queue, the broker drops nothing either.
printf '%s\n' "listener $port 127.0.0.1" 'allow_anonymous true' 'max_queued_messages 0' 'log_type information' 'log_type subscribe' >"$dir/broker.conf"
mosquitto -c "$dir/broker.conf" 2>"$dir/broker.log" &
await running "$dir/broker.log"

for turn in $(seq "${TURNS:-3}"); do
	mosquitto_sub -h 127.0.0.1 -p "$port" -i "turn-$turn" -t t -C "$count" -W 300 >"$dir/out" &
	await "turn-$turn 0 t" "$dir/broker.log"
	measure "mosquitto_pub -l to mosquitto_sub" lines mosquitto_pub -h 127.0.0.1 -p "$port" -t t -l
	subscribe
	measure "pub --lines to sub" lines "$zyre" pub t --lines
	subscribe --json
	measure "pub --lines to sub --json" lines "$zyre" pub t --lines
	subscribe
	measure "pipe to sub" requests "$zyre" pipe
done

"$zyre" listen --json >"$dir/events" &
await READY "$dir/events"
id=$(sed -n '1s/.*"peer":"\([0-9A-F]*\)".*/\1/p' "$dir/events")
for _ in $(seq 11); do
	began=$(now)
	"$zyre" whisper "$id" hello >/dev/null
	record "whisper to an ID"
	if [[ $old ]]; then
		began=$(now)
		"$old" whisper "$id" hello >/dev/null
		record "whisper to an ID, old program"
	fi
done

printf '| %s lines | median, ms |\n|---|---|\n' "$count"
for row in "${rows[@]}"; do
	echo "| $row | $(median "$dir/$row") |"
done
