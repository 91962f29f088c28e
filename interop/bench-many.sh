#!/usr/bin/env bash
# Sends one file to many hosts. Each host is a network namespace on one bridge, and its link is
# limited in both directions. Each row reports the seconds from the start of the sending program
# until the last receiver has the file: for one copy alone, which rsync sends, for zyre publish,
# and for one rsync per receiver, all in parallel. It also reports how many copies the publisher
# and the busiest receiver have uploaded, including headers. Every copy is compared with the file.
#   interop/bench-many.sh [RECEIVERS:MIB:MBITS...]      8:64:100 8:32:20 24:32:20 by default
# The figures are medians of ROUNDS runs, 3 by default. The parallel rsyncs take minutes, so they
# run once, or not at all with RSYNC=no. An MBITS of 0 removes the limit.
# It needs root on Linux, rsync, ip and tc. The files are in a directory under TMPDIR, by default
# /dev/shm. ZYRE is the program to measure; if it is unset, the script builds one.
set -euo pipefail
shopt -s inherit_errexit
if [[ ${1:-} != --inside ]]; then
	for tool in rsync ip tc unshare nsenter; do
		command -v $tool >/dev/null || {
			echo "bench-many: $tool is missing: install it first" >&2
			exit 1
		}
	done
	dir=$(mktemp -d -p "${TMPDIR:-/dev/shm}")
	trap 'rm -rf "$dir"' EXIT
	[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$dir/zyre" ./cmd/zyre)
	ZYRE=${ZYRE:-$dir/zyre} unshare --net --pid --fork --mount-proc --kill-child "$0" --inside "$dir" "$@"
	exit
fi
cd "$2"
shift 2
(($#)) || set -- 8:64:100 8:32:20 24:32:20
rounds=${ROUNDS:-3}
export ZYRE_INTERFACE=wire
unset XDG_CONFIG_HOME XDG_CACHE_HOME
ip link add switch up type bridge
hosts=() # a process in the namespace of each host; host 0 sends

# on runs a command on a host.
on() { HOME=$PWD/home/$1 nsenter --target "${hosts[$1]}" --net "${@:2}"; }

# add_host plugs in another host, with an rsync daemon. Its processes end with this script.
add_host() {
	local n=${#hosts[@]}
	unshare --net sleep infinity &
	hosts+=($!)
	until [[ $(readlink "/proc/$!/ns/net") != "$(readlink /proc/self/ns/net)" ]]; do sleep 0.01; done
	ip link add "port$n" up master switch type veth peer name wire netns $!
	on "$n" ip address add "10.9.0.$((n + 1))/24" broadcast + dev wire
	on "$n" ip link set lo up
	on "$n" ip link set wire up
	printf 'use chroot = no\nreverse lookup = no\n[in]\npath = %s\nread only = no\nuid = 0\ngid = 0\n' "$PWD/in/$n" >"rsyncd$n.conf"
	on "$n" rsync --daemon --no-detach --config "rsyncd$n.conf" --log-file "rsyncd$n.log" </dev/null &
	until grep -qs listening "rsyncd$n.log"; do sleep 0.05; done
}

# limit sets the rate of both directions of a host's link.
limit() {
	local qdisc=(tbf rate "${mbits}mbit" burst 64kb latency 100ms)
	((mbits)) || qdisc=(pfifo limit 10000)
	on "$1" tc qdisc replace dev wire root "${qdisc[@]}"
	tc qdisc replace dev "port$1" root "${qdisc[@]}"
}

# uploaded prints the bytes that each host has sent.
uploaded() {
	for n in $(seq 0 "$receivers"); do
		on "$n" tc -s qdisc show dev wire | awk '$1 == "Sent" { print $2 }'
	done
}

# by_zyre and by_rsync send the file to that many receivers, and set begin and end.
by_zyre() {
	local n receiving=()
	rm -f events
	mkfifo events
	exec 3<>events
	for n in $(seq "$1"); do
		# Without the subshell of "on", $! is the receiver itself.
		HOME=$PWD/home/$n nsenter --target "${hosts[n]}" --net "$ZYRE" receive "in/$n" >&3 2>"receiver$n.log" &
		receiving+=($!)
	done
	await "$1" READY
	sleep 2 # the receivers connect to each other
	begin=$EPOCHREALTIME
	on 0 "$ZYRE" publish file --wait 20s >publisher.log 2>&1 &
	await "$1" DELIVERED
	end=$EPOCHREALTIME
	wait $!
	kill "${receiving[@]}"
	wait
}

by_rsync() {
	local n copies=()
	begin=$EPOCHREALTIME
	for n in $(seq "$1"); do
		on 0 rsync --fsync file "rsync://10.9.0.$((n + 1))/in/" &
		copies+=($!)
	done
	for n in "${copies[@]}"; do wait "$n"; done
	end=$EPOCHREALTIME
}

# await reads the events of the receivers, until that many were of one kind.
await() {
	local left=$1 line
	while ((left)); do
		read -r -t 900 line <&3
		[[ $line != *" $2 "* ]] || left=$((left - 1))
	done
}

# measure runs by_zyre or by_rsync, and checks the copies. It prints the seconds, and the copies
# that the sender and the busiest receiver have uploaded.
measure() (
	rm -rf in home
	for n in $(seq 0 "$receivers"); do mkdir -p "in/$n" "home/$n"; done
	uploaded >before
	"$1" "$2"
	for n in $(seq "$2"); do cmp file "in/$n/file" >&2; done
	uploaded | paste before - | awk -v begin="$begin" -v end="$end" -v size=$((mib << 20)) '
		{ copies = ($2 - $1) / size }
		NR == 1 { sender = copies }
		NR > 1 && copies > most { most = copies }
		END { printf "%.2f %.2f %.2f\n", end - begin, sender, most }'
)

# median prints the median of a column of a file.
median() { cut -d ' ' -f "$2" "$1" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }

format='%9s %4s %6s %10s %7s %6s %8s %9s %8s\n'
# shellcheck disable=SC2059 # the header and the rows share the format
printf "$format" receivers MiB Mbit/s one_copy_s zyre_s ratio rsync_s publisher receiver
for row; do
	IFS=: read -r receivers mib mbits <<<"$row"
	while ((${#hosts[@]} <= receivers)); do add_host; done
	for n in $(seq 0 "$receivers"); do limit "$n"; done
	head -c "${mib}M" /dev/urandom >file
	touch --date '1 minute ago' file # so that zyre does not wait for more changes
	rm -f one.txt zyre.txt
	for _ in $(seq "$rounds"); do
		measure by_rsync 1 >>one.txt
		measure by_zyre "$receivers" >>zyre.txt
	done
	rsync=-
	[[ ${RSYNC:-} == no ]] || rsync=$(measure by_rsync "$receivers")
	one=$(median one.txt 1) zyre=$(median zyre.txt 1)
	ratio=$(awk -v zyre="$zyre" -v one="$one" 'BEGIN { printf "%.2f", zyre / one }')
	# shellcheck disable=SC2059
	printf "$format" "$receivers" "$mib" "$mbits" "$one" "$zyre" "$ratio" "${rsync%% *}" "$(median zyre.txt 2)" "$(median zyre.txt 3)"
done
