#!/usr/bin/env bash
# Compares zyre track --archive --once with a local rsync -a --fsync. They take turns to copy a tree to an
# empty directory, and then run again without a change. Prints the median elapsed and CPU times, in seconds.
# With strace, it also counts the files whose content track reads in such a rerun.
#   interop/bench-tree.sh [ROUNDS [DIR...]]      3 rounds with the installed Go by default
# The copies are in a directory under TMPDIR, by default /var/tmp, which must be on a disk. ZYRE is the
# program to measure; if it is unset, the script builds one.
set -euo pipefail
rounds=${1:-3} trees=("${@:2}")
((${#trees[@]} > 0)) || trees=("$(go env GOROOT)")
export TMPDIR=${TMPDIR:-/var/tmp}

command -v rsync >/dev/null || {
	echo "bench-tree: rsync is missing: install it first" >&2
	exit 1
}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)

# timed appends the times of a command to the file of its label.
timed() {
	sync # so that neither program flushes what the other has written
	local TIMEFORMAT='%R %U %S'
	{ time "${@:2}" >/dev/null 2>&3; } 3>&2 2>>"$work/$1"
}

median() { awk "{ print $2 }" "$work/$1" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }

for tree in "${trees[@]}"; do
	work=$(mktemp -d -p "$dir") # kept until the end: ext4 is slow to create files after it has deleted many
	rsync -a --chmod=u+w --exclude .filemq "$tree/" "$work/src"
	files=$(find "$work/src" ! -type d | wc -l)
	sleep 10 # track waits a second for files that have just changed
	for ((i = 1; i <= rounds; i++)); do
		rm -rf "$work/src/.filemq"
		track=("$zyre" track "$work/src" "$work/zyre$i" --archive --once)
		for run in first again; do
			timed "rsync_$run" rsync -a --fsync --exclude .filemq "$work/src/" "$work/rsync$i"
			timed "zyre_$run" "${track[@]}"
		done
		diff -r --no-dereference --exclude .filemq "$work/src" "$work/zyre$i"
	done
	for label in {zyre,rsync}_first {zyre,rsync}_again; do
		echo "files $files $label seconds $(median "$label" "\$1") cpu $(median "$label" "\$2 + \$3")"
	done
	if command -v strace >/dev/null; then
		strace -f -y --seccomp-bpf -e trace=read,pread64 -s 0 -o "$work/reads" "${track[@]}" >/dev/null
		echo "files $files read_again $(grep -o "<$work/[^>]*" "$work/reads" | sort -u | grep -vc /.filemq/)"
	fi
done
