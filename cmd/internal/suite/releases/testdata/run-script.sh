# shellcheck shell=bash
# Runs one row of scripts_table_test.go in an empty directory. The row is in SETUP, SCRIPT, DELIVERED and WANT, and
# READER is cat or read_slowly. The results are the files "exit", "stdout" and "delivered".

# await COMMAND… waits until a command succeeds. The test's own timeout limits that.
await() { until "$@" 2>/dev/null; do sleep 0.2; done; }

# peer NAME ARGUMENT… starts a command with its output in NAME.out, and waits until it is ready.
peer() {
	ZYRE_NAME=$1 zyre "${@:2}" >"$1.out" 2>&1 <>idle &
	await test -s "$1.out"
}

# stop_peer_after PID stops the last peer when a command has ended, and returns that command's exit code.
stop_peer_after() {
	wait "$1"
	local code=$?
	kill $!
	wait $!
	return $code
}

# lines TEXT FILE… prints how many lines of each file contain a text.
lines() { grep -hc -- "$@" | xargs; }

# http_status PATH… prints the status code of each page at the address SERVER.
http_status() {
	local address=${SERVER#tcp://} path code codes=()
	for path; do
		{
			printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$path" "$address" >&0
			read -r _ code _
		} <>"/dev/tcp/${address/://}" || return
		codes+=("$code")
	done
	echo "${codes[*]}"
}

count_files() { find "$1" -name .filemq -prune -o -type f -print | wc -l; }

has_files() { (($(count_files "$1") >= $2)); }

# make_files COUNT DIR fills a new directory with files that count as complete, because they are old.
make_files() {
	mkdir -p "$2"
	seq "$1" | split -l 1 -a 3 - "$2/"
	touch -d '1 hour ago' "$2"/*
}

# A file in this directory makes an event 6 KB long, so that 300 files overflow a pipe and a queue of 1 MiB.
# shellcheck disable=SC2034
deep=src$(printf '/%0250d' {1..12})

# stop_mirror stops the last background command, which copies 300 files, and returns its exit code. It first
# waits for the event of one more file, after which no earlier event can be on its way.
stop_mirror() {
	await has_files dst 300
	await test -s stdout
	echo end >src/last
	await grep -q 'DELIVERED.*last' stdout
	kill $!
	wait $!
}

# all_or_some COUNT TOTAL hides a count that depends on timing.
all_or_some() {
	case $1 in
	"$2") echo all ;;
	0) echo none ;;
	*) echo some ;;
	esac
}

# read_slowly reads nothing until the script has ended, or has created no file for 5 s. It thus falls equally far
# behind on a fast and on a busy machine.
read_slowly() {
	local idle=0 before now
	while [[ ! -e exit ]] && ((idle++ < 10)); do
		sleep 0.5
		now=$(find . -printf x 2>/dev/null)
		[[ $now == "$before" ]] || idle=0
		before=$now
	done
	cat
}

set -e
mkfifo idle
eval "$SETUP"
set +e -o pipefail
{
	(eval "$SCRIPT")
	echo $? >exit
} | "$READER" >stdout

# A peer may print a message after its sender has exited.
for _ in {1..10}; do
	[[ $(eval "$DELIVERED") != "$WANT" ]] || break
	sleep 0.2
done
jobs -p | xargs -r kill
wait
eval "$DELIVERED" >delivered
exit 0
