#!/usr/bin/env bash
# Usage: .ci/systemd/run.sh SYSTEM PACKAGE OLD_PACKAGE [SCENARIO…]
#
# Runs the scenarios of scenarios.sh concurrently, since they mostly wait. SYSTEM is a directory from debootstrap, and
# the packages are debs of the current version and of the last release. Needs root.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
mapfile -t paths < <(realpath "${@:1:3}")
scenarios=("${@:4}")
(($# > 3)) || mapfile -t scenarios < <(sed -n 's/^check_\([a-z_]*\)() .*/\1/p' "$here/scenarios.sh")

clean_up() {
	for _ in {1..50}; do # The processes of a system take a moment to exit.
		find "$cgroup" -depth -type d -delete 2>/dev/null && break
		sleep 0.2
	done
	rm -r "$dir"
}

dir=$(mktemp -d)
cgroup=$(findmnt -nt cgroup2 -o TARGET | sed -n 1p)$(sed -n 's/^0:://p' /proc/self/cgroup)/zyre-ci-$$
trap clean_up EXIT
mkdir "$cgroup" "$dir/mount"
declare -A pids
for name in "${scenarios[@]}"; do
	unshare --mount --net --wd "$dir/mount" "$here/boot.sh" "${paths[@]}" "$name" "$cgroup/$name" >"$dir/$name.log" 2>&1 &
	pids[$name]=$!
done
failures=0
for name in "${scenarios[@]}"; do
	if wait "${pids[$name]}"; then
		echo "ok    $name"
	else
		cat "$dir/$name.log"
		echo "FAIL  $name"
		failures=$((failures + 1))
	fi
done
((failures == 0))
