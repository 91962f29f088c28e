#!/usr/bin/env bash
# Measures the CPU time, at both ends together, that a run needs for an unchanged tree: rsync -a --delete,
# zyre track --once with --mirror and with --archive, and zyre publish --mirror --expect to a running receiver.
# It also measures publish --mirror --check, beside rsync -anc and sha256sum on both trees; a run after 2,400 files
# have been replaced, beside rsync --fsync; and one edit in a standing mirror.
# The tree has files of 1 KiB, ten in each directory, four levels deep. The programs take turns.
#   interop/bench-mirror.sh [ROUNDS [FILES...]]      5 rounds of 15000 and 150000 files by default
# The files are in a directory under TMPDIR, by default /var/tmp. ZYRE is the program to measure; if it is
# unset, the script builds one.
set -euo pipefail
rounds=${1:-5} counts=("${@:2}")
((${#counts[@]} > 0)) || counts=(15000 150000)
export ZYRE_INTERFACE=lo TMPDIR=${TMPDIR:-/var/tmp}

for tool in rsync /usr/bin/time; do
	command -v "$tool" >/dev/null || {
		echo "bench-mirror: $tool is missing: install it first" >&2
		exit 1
	}
done
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
zyre=${ZYRE:-$dir/zyre}
[[ -n ${ZYRE:-} ]] || (cd "$(dirname "$0")/.." && go build -o "$zyre" ./cmd/zyre)
export XDG_CONFIG_HOME=$dir/config XDG_CACHE_HOME=$dir/cache

# ticks prints the CPU time of some processes together.
ticks() { for pid; do cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'; }

# timed prints a label, the CPU seconds of a command and of the receiver, and the command's peak memory in MB.
timed() {
	local before
	before=$(ticks "$receiver")
	/usr/bin/time -o usage -f '%U %S %M' "${@:2}" >output 2>&1 || { tail output >&2 && exit 1; }
	awk -v label="$1" -v ticks=$(($(ticks "$receiver") - before)) -v hertz="$(getconf CLK_TCK)" \
		'{ printf "%s %.2f %.0f\n", label, $1 + $2 + (label ~ /publish|check/) * ticks / hertz, $3 * 1024 / 1e6 }' usage
}

run_all() {
	timed rsync rsync -a --delete --exclude .filemq tree/ rsync/
	timed track "$zyre" track tree mirror --mirror --once
	((count <= 100000)) || return 0 # the limit of one publish
	timed archive "$zyre" track rsync/src archive --archive --once
	timed publish "$zyre" publish tree --mirror --expect nas --cluster bench-mirror
	timed check "$zyre" publish tree --mirror --check --expect nas --cluster bench-mirror
	timed rsync_sums rsync -anc --delete tree/ inbox/tree/
	timed sha256sum find tree inbox/tree -type f -exec sha256sum {} +
}

# run_changed replaces files as a checkout does, and then measures the runs that copy them.
run_changed() {
	local files=(tree/src/*/*/lib-*/module-[0-7].js)
	files=("${files[@]:0:2400}")
	rm "${files[@]}"
	for file in "${files[@]}"; do printf '%1024s' "$file $1" >"$file"; done
	timed changed_rsync rsync -a --delete --fsync --modify-window=-1 --exclude .filemq tree/ rsync/
	timed changed_track "$zyre" track tree mirror --mirror --once
	((count > 100000)) || timed changed_publish "$zyre" publish tree --mirror --expect nas --cluster bench-mirror
}

# edit prints the mean CPU time of one edit while a command keeps a copy of the tree.
edit() {
	local label=$1 copy=$2 file=src/group-0/package-0/lib-0/module-0.js before sender n
	"${@:3}" >/dev/null 2>&1 &
	sender=$!
	for n in {0..12}; do
		((n != 3)) || before=$(ticks "$sender" "$receiver")
		echo "$label $n" >"tree/$file"
		until cmp -s "tree/$file" "$copy/$file"; do kill -0 "$sender" && sleep 0.2; done
	done
	echo "files $count $label cpu_ms $((($(ticks "$sender" "$receiver") - before) * 100 / $(getconf CLK_TCK)))"
	kill "$sender" && wait "$sender" || true
}

measure() (
	mkdir "$dir/$count" && cd "$dir/$count"
	for ((i = 0; i < count / 10; i++)); do
		leaf=tree/src/group-$((i / 100))/package-$((i / 10))/lib-$i
		mkdir -p "$leaf"
		for j in {0..9}; do printf '%1024s' "$i $j" >"$leaf/module-$j.js"; done
	done
	"$zyre" receive inbox --archive --name nas --cluster bench-mirror >/dev/null 2>&1 &
	receiver=$!
	trap 'kill $receiver && wait' EXIT
	run_all >/dev/null
	for ((i = 0; i < rounds; i++)); do run_all; done | tee times >&2
	for ((i = 0; i < rounds; i++)); do run_changed "$i"; done | tee -a times >&2
	edit edit_track mirror "$zyre" track tree mirror --mirror
	diff -r -x .filemq tree mirror
	((count > 100000)) || edit edit_publish inbox/tree "$zyre" publish tree --mirror --stay --cluster bench-mirror
	sort -k2,2n times | awk -v n="$count" -v middle=$(((rounds + 1) / 2)) '
		++seen[$1] == middle { cpu[$1] = $2 }
		$3 > memory[$1] { memory[$1] = $3 }
		END { for (p in cpu) printf "files %d %s cpu_seconds %s to_rsync %.1f peak_mb %d\n", n, p, cpu[p], cpu[p] / cpu[p ~ /changed/ ? "changed_rsync" : "rsync"], memory[p] }'
)

for count in "${counts[@]}"; do measure; done
