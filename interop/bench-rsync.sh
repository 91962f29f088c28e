#!/usr/bin/env bash
# Compares zyre with rsync. They take turns to send a large file to one receiver on loopback,
# and zyre takes a second turn with encryption.
# Measures the time from the start of the sending program until the receiver has the file
# under its final name, and the CPU time of both ends. zyre flushes a file to the disk before
# it gets its final name, so rsync is told to do the same. In memory, that costs nothing.
#   interop/bench-rsync.sh [ROUNDS [MIB]]      7 rounds of 1024 MiB by default
# The files are in a directory under TMPDIR, by default /dev/shm. ZYRE is the program to measure; if
# it is unset, the script builds one. If rsync is missing, root on Debian installs it.
set -euo pipefail
rounds=${1:-7} mib=${2:-1024}
export ZYRE_INTERFACE=lo TMPDIR=${TMPDIR:-/dev/shm}

if ! command -v rsync >/dev/null; then
	[[ $(id -u) == 0 ]] && command -v apt-get >/dev/null || {
		echo "bench-rsync: rsync is missing: install it first" >&2
		exit 1
	}
	apt-get update -qq
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq rsync >/dev/null
fi
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)
head -c "${mib}M" /dev/urandom >"$dir/file"
port=$((20000 + $$ % 10000))

# await waits for a line of the receiving program's log.
await() { until grep -q "$1" "$dir/log" 2>/dev/null; do sleep 0.05; done; }

# report prints the program, the seconds since $begin, and the CPU time of the
# processes that this subshell has waited for.
report() {
	times >"$dir/cpu" # not in a pipe: its subshell would report its own children
	awk -v program="$1" -v begin="$begin" -v end="$end" -F '[ ms]+' \
		'END { printf "%s %.2f %.2f\n", program, end - begin, 60 * $1 + $2 + 60 * $3 + $4 }' "$dir/cpu"
}

# next reads the events of the receiver up to one of that kind. It does not poll, which
# would take CPU time from the transfer.
next() { while read -r line <&3; do [[ $line != *" $1 "* ]] || return 0; done; }

by_zyre() (
	mkfifo "$dir/log"
	"$zyre" receive "$dir/in" --cluster bench-rsync --count 1 >"$dir/log" 2>/dev/null &
	trap 'kill $! 2>/dev/null || true' EXIT
	exec 3<"$dir/log"
	next READY
	begin=$EPOCHREALTIME
	"$zyre" publish "$dir/file" --cluster bench-rsync --wait 20s >/dev/null 2>&1 &
	next DELIVERED
	end=$EPOCHREALTIME
	wait
	report "${1:-zyre}"
)

by_encrypted() { ZYRE_ALLOW=any by_zyre encrypted; }

by_rsync() (
	mkdir "$dir/in"
	printf 'use chroot = no\n[in]\npath = %s\nread only = no\nuid = %s\ngid = %s\n' "$dir/in" "$(id -u)" "$(id -g)" >"$dir/rsyncd.conf"
	rsync --daemon --no-detach --address 127.0.0.1 --port "$port" --config "$dir/rsyncd.conf" --log-file "$dir/log" &
	trap 'kill $! 2>/dev/null || true' EXIT
	await listening
	begin=$EPOCHREALTIME
	rsync --fsync "$dir/file" "rsync://127.0.0.1:$port/in/"
	end=$EPOCHREALTIME
	kill $!
	wait || true
	report rsync
)

for ((i = 1; i <= rounds; i++)); do
	for program in zyre encrypted rsync; do
		"by_$program"
		cmp "$dir/file" "$dir/in/file"
		rm -rf "$dir/in" "$dir/log"
	done
done | tee "$dir/times" >&2
median() { awk -v p="$1" -v n="$2" '$1 == p { print $n }' "$dir/times" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }
awk -v z="$(median zyre 2)" -v r="$(median rsync 2)" -v zc="$(median zyre 3)" -v rc="$(median rsync 3)" 'BEGIN {
	printf "zyre_seconds %s\nrsync_seconds %s\nzyre_to_rsync %.2f\n", z, r, z / r
	printf "zyre_processor %s\nrsync_processor %s\nprocessor_ratio %.2f\n", zc, rc, zc / rc
}'
awk -v z="$(median zyre 2)" -v e="$(median encrypted 2)" -v ec="$(median encrypted 3)" 'BEGIN {
	printf "encrypted_seconds %s\nencrypted_to_plain %.2f\nencrypted_processor %s\n", e, e / z, ec
}'
