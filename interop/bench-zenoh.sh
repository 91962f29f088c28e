#!/usr/bin/env bash
# Compares the round trip of a 64 B message between two processes: over a topic, as a whisper, and
# over Zenoh. The three take turns in each round, in a network namespace of their own. The last line
# has the median of each column.
#
#   bench-zenoh.sh [ROUNDS [COUNT]]    default: 9 rounds of 5000 round trips
#
# Needs Linux, a C compiler, iproute2 and libzenohc. ZENOH names the prefix under which that library
# is installed. If it is missing there, micromamba installs it from conda-forge.
set -euo pipefail
cd "$(dirname "$0")"
rounds=${1:-9} count=${2:-5000}
endpoint=127.0.0.1:7447

build() {
	local zenoh=${ZENOH:-$PWD/build/zenoh}
	if [[ ! -e $zenoh/include/zenoh.h ]]; then
		command -v micromamba >/dev/null || {
			echo "bench-zenoh: libzenohc is missing: install micromamba, or set ZENOH to the library's prefix" >&2
			exit 1
		}
		micromamba create -q -y -p "$zenoh" --override-channels -c conda-forge libzenohc=1.7.2 >&2
	fi
	mkdir -p build
	cc -O2 -Wall -Wextra -I"$zenoh/include" -o build/zenoh-bench zenoh/bench.c -L"$zenoh/lib" -Wl,-rpath,"$zenoh/lib" -lzenohc
	go build -o build/roundtrip ./roundtrip
}

# measure DRIVER... runs both ends, and prints the median round trip.
measure() {
	local status=0
	timeout 60 "$@" echo $endpoint >&2 &
	until [[ $(ss -Hltn src $endpoint) ]]; do
		kill -0 $! || return
		sleep 0.01
	done
	timeout 50 "$@" ping $endpoint "$count" || status=$?
	kill $!
	wait
	return $status
}

compare() {
	local format='%-7s %9s %11s %9s %14s %12s\n' table='' round topic whisper zenoh ratios column medians=()
	ip link set lo up
	printf "$format" round topic/us whisper/us zenoh/us topic:whisper topic:zenoh
	for ((round = 1; round <= rounds; round++)); do
		topic=$(measure build/roundtrip topic)
		whisper=$(measure build/roundtrip whisper)
		zenoh=$(measure build/zenoh-bench)
		read -ra ratios < <(awk "BEGIN { printf \"%.2f %.2f\n\", $topic / $whisper, $topic / $zenoh }")
		printf "$format" $round "$topic" "$whisper" "$zenoh" "${ratios[@]}"
		table+="$topic $whisper $zenoh ${ratios[*]}"$'\n'
	done
	for column in 1 2 3 4 5; do
		medians+=("$(printf %s "$table" | cut -d' ' -f$column | sort -n | sed -n "$(((rounds + 1) / 2))p")")
	done
	printf "$format" median "${medians[@]}"
}

build
export rounds count endpoint LC_ALL=C
export -f measure compare
exec unshare --map-root-user --net bash -euo pipefail -c compare
