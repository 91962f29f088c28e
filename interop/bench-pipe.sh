#!/usr/bin/env bash
# Compares "zyre pipe" of two programs, which take turns. The other node is always the new program.
# Each row has the time from the first message to the last, and the CPU time of pipe, both per message.
# Requests come from a file, so none waits for an earlier response. Letters are posted to a box in TMPDIR,
# which must be on a disk. It needs Linux and an idle machine, and uses loopback.
#   interop/bench-pipe.sh OLD-PROGRAM NEW-PROGRAM [ROW…]
# PAIRS is the number of turns, 3 by default.
set -euo pipefail
declare -A programs=([old]=${1:?usage: interop/bench-pipe.sh OLD-PROGRAM NEW-PROGRAM [ROW…]} [new]=$2)
rows=("${@:3}")
((${#rows[@]})) || rows=(publish publish-64k publish-base64 publish-json whisper shout map.set log call post post-offline message message-64k event)
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
export ZYRE_INTERFACE=lo ZYRE_PORT=$((20000 + $$ % 10000)) HOME=$dir XDG_CONFIG_HOME=$dir LC_ALL=C

repeat() { awk -v count="$1" -v end="${3-}" 'BEGIN { getline text; while (count--) printf "%s%s", text, end }' <<<"$2"; }
request() { printf '{"jsonrpc":"2.0","id":1,"method":"%s","params":{%s}}\n' "$1" "$2"; }
now() { echo "${EPOCHREALTIME/[.,]/}"; }
cpu() { cat "/proc/$1"/task/*/schedstat | awk '{ ns += $1 } END { printf "%.0f", ns / 1000 }'; }
median() { sort -g "$dir/$1" | awk '{ all[NR] = $1 } END { printf "%.1f", all[int((NR + 1) / 2)] }'; }
small=$(repeat 64 x)
large=$(repeat 65536 x)
json=$(repeat 2048 '{\"sensor\":\"s1\",\"value\":21.5678},') # 64 KiB once it is decoded

# start NAME PROGRAM runs a node. Its input is the descriptor ${input[NAME]}, and its output ${output[NAME]}.
declare -A input output pid
start() {
	local fd
	mkfifo "$dir/run/$1.in" "$dir/run/$1.out"
	"$2" pipe --name "$1" --box "$dir/run/$1.db" <"$dir/run/$1.in" >"$dir/run/$1.out" 2>>"$dir/errors" &
	pid[$1]=$!
	exec {fd}>"$dir/run/$1.in"
	input[$1]=$fd
	exec {fd}<"$dir/run/$1.out"
	output[$1]=$fd
}

stop() {
	local in=${input[$1]} out=${output[$1]}
	kill "${pid[$1]}"
	exec {in}>&- {out}<&-
	wait "${pid[$1]}" || true
	unset "pid[$1]"
}

# ask NAME METHOD PARAMS waits for the response to a request.
ask() {
	request "$2" "$3" >&"${input[$1]}"
	grep -q -m 1 '"id":1,"result"' <&"${output[$1]}"
}

# answer responds to the other node's calls and letters.
answer() {
	stdbuf -oL sed -n 's/^\(.*"id":[0-9]*\),"method".*/\1,"result":{}}/p' <&"${output[other]}" >&"${input[other]}" &
}

discard() { cat <&"${output[$1]}" >/dev/null & }

# measure COUNT SENDER METHOD PARAMS PATTERN sends requests, until the node "tested" has printed COUNT matching lines.
measure() {
	local began used seen
	repeat "$1" "$(request "$3" "$4")" '\n' >"$dir/run/requests"
	ask "$2" "$3" "$4" # The first one includes discovery.
	[[ $2 == tested ]] || discard "$2"
	used=$(cpu "${pid[tested]}") began=$(now)
	cat "$dir/run/requests" >&"${input[$2]}" &
	if ! seen=$(timeout 300 grep -F -c -m "$1" "$5" <&"${output[tested]}"); then
		echo "bench-pipe: $row has not finished with the $side program: $(<"$dir/errors")" >&2
		exit 1
	fi
	awk "BEGIN { print ($(now) - $began) / $seen }" >>"$dir/$row $side time"
	awk "BEGIN { print ($(cpu "${pid[tested]}") - $used) / $seen }" >>"$dir/$row $side cpu"
}

send() { measure "$1" tested "$2" "$3" '"id":1,"result"'; }

run_row() {
	case $row in
	publish*) ask other subscribe '"filter":"t"' ;;
	shout) ask other join '"group":"g"' ;;
	map.set) ask other map.set '"map":"m","key":"k"' ;;
	call) ask other serve '"service":"s"' ;;
	post*) ask other inbox '' ;;
	message*) ask tested subscribe '"filter":"t"' ;;
	esac
	case $row in
	call | post*) answer ;;
	message* | event) ;;
	*) discard other ;;
	esac
	case $row in
	publish) send 100000 publish "\"topic\":\"t\",\"text\":\"$small\"" ;;
	publish-64k) send 1000 publish "\"topic\":\"t\",\"text\":\"$large\"" ;;
	publish-base64) send 1000 publish "\"topic\":\"t\",\"body64\":\"$(head -c 65536 /dev/urandom | base64 -w 0)\"" ;;
	publish-json) send 1000 publish "\"topic\":\"t\",\"text\":\"$json\"" ;;
	whisper) send 50000 whisper "\"peer\":\"other\",\"text\":\"$small\"" ;;
	shout) send 50000 shout "\"group\":\"g\",\"text\":\"$small\"" ;;
	map.set) send 50000 map.set "\"map\":\"m\",\"key\":\"k\",\"text\":\"$small\"" ;;
	log) send 50000 log "\"text\":\"$small\",\"attrs\":{\"path\":\"/\",\"status\":200}" ;;
	call) send 10000 call "\"service\":\"s\",\"text\":\"$small\"" ;;
	post) send 2000 post "\"peer\":\"other\",\"text\":\"$small\"" ;;
	post-offline)
		ask tested post '"peer":"other","wait":10' # The box learns the name.
		stop other
		send 2000 post "\"peer\":\"other\",\"text\":\"$small\""
		;;
	message) measure 50000 other publish "\"topic\":\"t\",\"text\":\"$small\"" '"MESSAGE"' ;;
	message-64k) measure 200 other publish "\"topic\":\"t\",\"text\":\"$large\"" '"MESSAGE"' ;;
	event) measure 50000 other whisper "\"peer\":\"tested\",\"text\":\"$small\"" '"WHISPER"' ;;
	esac
}

sides=(old new)
for _ in $(seq "${PAIRS:-3}"); do
	for row in "${rows[@]}"; do
		for side in "${sides[@]}"; do
			mkdir "$dir/run"
			start other "${programs[new]}"
			start tested "${programs[$side]}"
			run_row
			for name in "${!pid[@]}"; do stop "$name"; done
			rm -r "$dir/run"
		done
	done
	sides=("${sides[1]}" "${sides[0]}")
done
printf '| median, µs per message | old time | new time | old CPU time | new CPU time |\n|---|---|---|---|---|\n'
for row in "${rows[@]}"; do
	echo "| $row | $(median "$row old time") | $(median "$row new time") | $(median "$row old cpu") | $(median "$row new cpu") |"
done
