#!/usr/bin/env bash
# Compares zyre with rsync on a link of 20 Mbit/s between two network namespaces. Each row
# restarts both programs, and reports the bytes on the link in both directions, and the time
# from the start of the sending program until the receiver has all files. zyre flushes each
# one to the disk before it gets its final name. rsync does so only in the row many-fsync.
#   interop/bench-updates.sh [ROW...]      log small-log changed inserted firmware grown many many-fsync
# It needs Linux, rsync, ip and tc, and root or user namespaces. The files are in a directory under
# TMPDIR. ZYRE is the program to measure; if it is unset, the script builds one. PUBLISHER and
# RECEIVER replace it at one end. FLAGS are added to both commands, and RATE replaces 20mbit.
set -euo pipefail
shopt -s inherit_errexit
if [[ ${1:-} != --inside ]]; then
	for tool in rsync ip tc unshare nsenter; do
		command -v $tool >/dev/null || {
			echo "bench-updates: $tool is missing: install it first" >&2
			exit 1
		}
	done
	dir=$(mktemp -d)
	trap 'rm -rf "$dir"' EXIT
	[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$dir/zyre" ./cmd/zyre)
	as_root=()
	[[ $(id -u) == 0 ]] || as_root=(--map-root-user)
	ZYRE=${ZYRE:-$dir/zyre} unshare "${as_root[@]}" --net --pid --fork --mount-proc --kill-child "$0" --inside "$dir" "$@"
	exit
fi
cd "$2"
shift 2
(($#)) || set -- log small-log changed inserted firmware grown many many-fsync
read -ra flags <<<"${FLAGS:-}"

# The receiver has a namespace of its own. Its processes end with this script.
unshare --net sleep infinity &
far=$!
there() { nsenter --target $far --net "$@"; }
until [[ $(readlink /proc/$far/ns/net) != "$(readlink /proc/self/ns/net)" ]]; do sleep 0.01; done
ip link add wire type veth peer name wire netns $far
host=1
for side in command there; do
	$side ip address add 10.9.0.$((host++))/24 broadcast + dev wire
	$side ip link set lo up
	$side ip link set wire up
	$side tc qdisc add dev wire root tbf rate "${RATE:-20mbit}" burst 64kb latency 100ms
done
export ZYRE_INTERFACE=wire
printf 'use chroot = no\nreverse lookup = no\n[in]\npath = %s\nread only = no\n' "$PWD/by-rsync" >rsyncd.conf
# As root, rsync sets its groups, which a user namespace forbids.
as_nobody=()
if grep -q deny /proc/self/setgroups; then
	as_nobody=(unshare --user)
else
	printf 'uid = 0\ngid = 0\n' >>rsyncd.conf
fi
there "${as_nobody[@]}" rsync --daemon --no-detach --port 8730 --config rsyncd.conf --log-file rsyncd.log </dev/null &
until grep -qs listening rsyncd.log; do sleep 0.05; done

# moved prints the bytes that both ends have sent, with the headers of all packets.
moved() { { tc -s qdisc show dev wire && there tc -s qdisc show dev wire; } | awk '$1 == "Sent" { n += $2 } END { print n }'; }

# by_zyre and by_rsync send the directory "out", and print the bytes and the seconds.
by_zyre() {
	local files=(out/*) before begin end
	rm -f events
	mkfifo events
	there timeout 300 "${RECEIVER:-$ZYRE}" receive by-zyre --count ${#files[@]} "${flags[@]}" >events 2>receiver.log &
	exec 3<events
	until [[ ${line:-} == *" READY "* ]]; do read -r line <&3; done
	before=$(moved) begin=$EPOCHREALTIME
	"${PUBLISHER:-$ZYRE}" publish "${files[@]}" --wait 20s "${flags[@]}" >publisher.log 2>&1 &
	grep -m ${#files[@]} ' DELIVERED ' <&3 >/dev/null
	end=$EPOCHREALTIME
	cat <&3 >/dev/null
	wait
	diff -r -x '.*' out by-zyre >&2
	echo "$(($(moved) - before)) $begin $end"
}

by_rsync() {
	local before begin end
	before=$(moved) begin=$EPOCHREALTIME
	rsync --recursive "$@" out/ rsync://10.9.0.2:8730/in/
	end=$EPOCHREALTIME
	diff -r out by-rsync >&2
	echo "$(($(moved) - before)) $begin $end"
}

# deliver gives both receivers the old version, without the bandwidth limit.
deliver() {
	tc qdisc change dev wire root tbf rate 10gbit burst 4mb latency 100ms
	(by_zyre) >/dev/null
	tc qdisc change dev wire root tbf rate "${RATE:-20mbit}" burst 64kb latency 100ms
	cp out/* by-rsync
}

random() { head -c "$1" /dev/urandom; }

# log prints that many bytes of a device's log, which are the same in each run.
log() {
	awk -v size="$1" 'BEGIN {
		srand(1)
		split("INFO INFO INFO INFO DEBUG DEBUG WARN", level)
		split("reading stored,valve opened,valve closed,report sent,battery checked", text, ",")
		for (t = 0; size > 0; t += int(rand() * 900)) {
			line = sprintf("2026-03-14T%02d:%02d:%02d.%03dZ level=%s unit=pump-%d msg=\"%s\" temperature=%.1f took=%dms",
				t / 3600000 % 24, t / 60000 % 60, t / 1000 % 60, t % 1000, level[1 + int(rand() * 7)],
				rand() * 8, text[1 + int(rand() * 5)], 20 + rand() * 3, rand() * 40)
			print line
			size -= length(line) + 1
		}
	}'
}

# edit puts new bytes at ten places of a file, 1 % of its size in all. With "over", they
# replace as many old ones.
edit() {
	local size tenth part i
	size=$(stat -c %s out/file)
	tenth=$(((size + 9) / 10)) part=$((size / 1000))
	for ((i = 0; i < 10; i++)); do
		random $part
		local gone=0
		[[ $1 != over ]] || gone=$part
		dd if=out/file iflag=skip_bytes,count_bytes bs=1M skip=$((i * tenth + gone)) count=$((tenth - gone)) status=none
	done >next
	mv next out/file
}

printf '%-10s %11s %11s %6s %8s %8s %6s\n' row zyre_bytes rsync_bytes ratio zyre_s rsync_s ratio
for row; do
	# Nothing is removed before the end: ext4 can be slow to create files where many were removed.
	[[ ! -e out ]] || mv out by-zyre by-rsync "$(mktemp -d done.XXXX)"
	mkdir out by-zyre by-rsync
	options=()
	case $row in
	log) log $((16 << 20)) >out/file && options=(-z) ;;
	small-log) log $((2 << 20)) >out/file && options=(-z) ;;
	changed) random 16M >out/file && deliver && edit over ;;
	inserted) random 16M >out/file && deliver && edit between ;;
	firmware) random 2M >out/file && deliver && edit between ;;
	grown) log $((16 << 20)) >out/file && deliver && log $((17 << 20)) >out/file && options=(-z) ;;
	many | many-fsync) random 2000K | split --bytes 1K --suffix-length 4 --numeric-suffixes - out/file ;;
	*)
		echo "bench-updates: there is no row $row: see the comment at the top of $0" >&2
		exit 2
		;;
	esac
	[[ $row != many-fsync ]] || options=(--fsync)
	touch --date '1 minute ago' out/* # so that zyre does not wait for more changes
	sync --file-system out
	sleep 1
	zyre=$(by_zyre)
	rsync=$(by_rsync --ignore-times "${options[@]}")
	echo "$row $zyre $rsync" | awk '{
		printf "%-10s %11d %11d %6.2f %8.2f %8.2f %6.2f\n", $1, $2, $5, $2 / $5, $4 - $3, $7 - $6, ($4 - $3) / ($7 - $6)
	}'
done
