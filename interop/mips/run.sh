#!/usr/bin/env bash
# Builds the smallest zyre-device for both byte orders of MIPS, checks its size, and runs it in an
# emulator, in a secure mesh with the native program. Needs Debian's qemu-user, iproute2 and xz-utils,
# and Linux 6.7 or later, where a user namespace can register emulators without affecting the host.
# Arguments select the byte orders:  interop/mips/run.sh mipsle
set -euo pipefail
cd "$(dirname "$0")/../.."
if [[ ${1:-} != --inside ]]; then
	go list -deps ./cmd/zyre >/dev/null # downloads the modules while there is a network
	exec unshare --map-root-user --net --mount interop/mips/run.sh --inside "$@"
fi
shift
(($#)) || set -- mipsle mips

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

fail() {
	tail -n 200 ./*.log >&2 || true
	echo "$arch: $*" >&2
	exit 1
}

# expect TEXT COMMAND… runs a command that must succeed and print the text.
expect() {
	local output
	output=$(timeout 120 "${@:2}" 2>&1) && [[ $output == *"$1"* ]] || fail "${*:2}: want $1, got: $output"
}

# refuses ARGUMENT… runs a command that must fail on the device because it needs SQLite.
refuses() {
	local output
	! output=$(timeout 120 "$device" "$@" 2>&1 </dev/null) && [[ $output == *SQLite* ]] || fail "$*: got: $output"
}

# await FILE TEXT waits until a program in the background has printed the text.
await() {
	timeout 60 sh -c 'until grep -qs -- "$1" "$0"; do sleep 0.1; done' "$@" || fail "$1 does not contain $2"
}

request() { printf '{"jsonrpc":"2.0","id":"%s","method":"%s","params":%s}\n' "$1" "$1" "$2" >&3; }

# register NAME BYTES makes the kernel run ELF files with this type and machine in an emulator. Calling
# the emulator directly would not do, because the program starts itself to supervise a command.
register() { echo ":$1:M:16:$2::$(command -v "qemu-$1"):P" >/proc/sys/fs/binfmt_misc/register; }

check_pipe() {
	mkfifo requests
	"$device" pipe --roster router <requests >pipe.log 2>&1 &
	exec 3>requests
	request publish '{"topic":"load","text":"0.25","retain":true}'
	request map.keep '{"map":"settings","file":"settings.map"}'
	request map.watch '{"map":"settings"}'
	request post '{"service":"history","text":"0.25"}'
	await pipe.log 'has no SQLite'
	await pipe.log '"id":"map.watch","result"'
	expect 0.25 "$zyre" sub load --count 1
	expect '' "$zyre" map set settings channel eleven
	await pipe.log eleven
	exec 3>&-
	wait $! || fail "pipe has failed"
}

check_calls() {
	"$device" serve upper --roster router -- tr a-z A-Z >serve.log 2>&1 &
	expect HELLO "$zyre" call upper hello --wait 60s
	kill $!
	wait $! || fail "serve has failed"
}

check_rollouts() {
	"$device" receive inbox --roster router --id-file id -- sh -c 'cp "$ZYRE_FILE" installed' >receive.log 2>&1 &
	await receive.log READY
	for version in 1 2; do # The second is a delta update.
		seq "10000$version" >firmware
		expect '' "$zyre" publish firmware --expect router --wait 60s
		cmp firmware installed
	done
	echo direct >note
	expect '' "$zyre" publish note --to router --wait 60s
	cmp note installed
}

check_mesh() (
	trap 'jobs -p | xargs -r kill; wait' EXIT
	cd "$(mktemp -d -p "$dir")"
	export HOME=$PWD XDG_CONFIG_HOME=$PWD ZYRE_INTERFACE=lo ZYRE_ROSTER=office
	zyre=$dir/zyre
	device=$dir/$arch
	expect '' "$zyre" roster init office
	expect '' "$zyre" roster add router --out router
	check_pipe
	check_calls
	check_rollouts
	refuses post office hello
	refuses pipe --box box.db
	echo "$arch: ok"
)

ip link set lo up
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
register mipsel '\x02\x00\x08\x00'
register mips '\x00\x02\x00\x08'

go build -ldflags=-w -o "$dir/zyre" ./cmd/zyre
for arch; do
	interop/mips/build.sh "$arch" "$dir/$arch"
	check_mesh
done
