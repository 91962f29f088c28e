#!/usr/bin/env bash
# Compares zyre with rsync -a --fsync. They take turns to send a tree of 1 KiB files, 100 in each
# directory, to one receiver on loopback. Measures the time from the start of the sending program
# until it has exited and the receiver has flushed every file. zyre publish runs plainly, with
# --expect and with --to, and rsync both to its daemon and locally. With strace, it then counts the
# system calls of both zyre programs for the first number of files, except those of Go's scheduler.
#   interop/bench-small-files.sh [ROUNDS [FILES...]]      3 rounds of 10000 and 100000 files by default
# The files are in a directory under TMPDIR, by default /var/tmp, which must be on a disk. ZYRE is the
# program to measure; if it is unset, the script builds one.
set -euo pipefail
rounds=${1:-3} counts=("${@:2}")
((${#counts[@]} > 0)) || counts=(10000 100000)
export ZYRE_INTERFACE=lo TMPDIR=${TMPDIR:-/var/tmp}

command -v rsync >/dev/null || {
	echo "bench-small-files: rsync is missing: install it first" >&2
	exit 1
}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)
export XDG_CONFIG_HOME=$dir/config
port=$((20000 + $$ % 10000))
trace=() # the command that runs zyre publish

# await waits for a line of the receiving program's log.
await() { until grep -q "$1" "$in.log" 2>/dev/null; do sleep 0.05; done; }

# timed prints a label, the number of files, and the seconds that a command takes.
timed() {
	sync # so that neither program flushes what the other has written
	local begin=$EPOCHREALTIME
	"${@:2}" >"$in.sent" 2>&1 || { tail "$in.sent" >&2 && exit 1; }
	awk -v label="$1 $count" -v begin="$begin" -v end="$EPOCHREALTIME" 'BEGIN { printf "%s %.2f\n", label, end - begin }'
}

# publish also waits for the receiver, which prints DELIVERED once a file would survive a power cut.
publish() {
	"${trace[@]}" "$zyre" publish "$tree" --cluster bench-small-files --wait 20s "$@" || return
	for _ in {1..1000}; do
		(($(grep -c DELIVERED "$in.log") < count)) || return 0
		sleep 0.01
	done
	echo "bench-small-files: some files were not delivered"
	return 1
}

by_expect() { by_zyre --expect nas; }
by_to() { by_zyre --to nas; }
by_local() { timed local rsync -a --fsync "$tree" "$in/"; }

by_zyre() (
	"$zyre" receive "$in" --name nas --cluster bench-small-files >"$in.log" 2>&1 &
	trap 'kill $! && wait' EXIT
	await READY
	timed "$program" publish "$@"
)

# count_calls prints the system calls of publish and receive together, from their start to their exit.
count_calls() (
	local scheduler=futex,nanosleep,sched_yield,epoll_pwait,rt_sigreturn,tgkill,getpid
	local strace=(strace -f -c -e "trace=!$scheduler" -o)
	trace=("${strace[@]}" "$in.publish")
	# The shell prints its ID, which becomes that of zyre, because strace does not pass signals on.
	"${strace[@]}" "$in.receive" sh -c 'echo $$ && exec "$@"' sh "$zyre" receive "$in" --cluster bench-small-files >"$in.log" 2>&1 &
	await READY
	(
		trap 'kill "$(head -n 1 "$in.log")"' EXIT
		timed strace publish >/dev/null
	)
	wait
	awk -v n="$count" '$NF == "total" { calls[FILENAME == ARGV[1]] = $4 } END {
		printf "files %d syscalls_per_file %.1f publish %.1f receive %.1f\n", n, (calls[0] + calls[1]) / n, calls[1] / n, calls[0] / n
	}' "$in.publish" "$in.receive"
)

by_rsync() (
	mkdir "$in"
	printf 'use chroot = no\n[in]\npath = %s\nread only = no\nuid = %s\ngid = %s\n' "$in" "$(id -u)" "$(id -g)" >"$in.conf"
	rsync --daemon --no-detach --address 127.0.0.1 --port "$port" --config "$in.conf" --log-file "$in.log" &
	trap 'kill $! && wait' EXIT
	await listening
	timed rsync rsync -a --fsync "$tree" "rsync://127.0.0.1:$port/in/"
)

for count in "${counts[@]}"; do
	tree=$dir/$count/tree
	for ((i = 0; i < count; i += 100)); do
		mkdir -p "$tree/$i"
		head -c $((1024 * (count - i < 100 ? count - i : 100))) /dev/urandom | split -b 1024 - "$tree/$i/"
	done
	for ((i = 1; i <= rounds; i++)); do
		for program in zyre expect to rsync local; do
			in=$dir/$count/$program$i # kept until the end: ext4 is slow to create files after it has deleted many
			"by_$program"
			diff -r "$tree" "$in/tree"
		done
	done
done | tee "$dir/times" >&2

median() { awk -v p="$1" -v n="$2" '$1 == p && $2 == n { print $3 }' "$dir/times" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }
for count in "${counts[@]}"; do
	awk -v n="$count" -v z="$(median zyre "$count")" -v r="$(median rsync "$count")" -v first="$(median zyre "${counts[0]}")" 'BEGIN {
		printf "files %d zyre_seconds %s rsync_seconds %s zyre_to_rsync %.2f zyre_to_first %.1f\n", n, z, r, z / r, z / first
	}'
	awk -v n="$count" -v e="$(median expect "$count")" -v t="$(median to "$count")" -v l="$(median local "$count")" 'BEGIN {
		printf "files %d expect_seconds %s to_seconds %s local_rsync_seconds %s expect_to_local %.2f to_to_expect %.2f\n", n, e, t, l, e / l, t / e
	}'
done

if command -v strace >/dev/null; then
	count=${counts[0]} tree=$dir/${counts[0]}/tree in=$dir/traced
	count_calls
else
	echo "bench-small-files: strace is missing, so system calls are not counted" >&2
fi
