#!/usr/bin/env bash
# Measures idle nodes: the size of the program, and for meshes of 8 the resident memory and the
# wake-ups of one process. A wake-up is a voluntary context switch of any thread. It then measures
# what a collector of 8 nodes writes. It reads /proc, so it needs Linux.
#   interop/bench-rest.sh
# REST is the number of seconds for wake-ups, 60 by default. COLLECT is that for the collector, 600
# by default, and 0 skips it. The log is in a directory under TMPDIR, by default /var/tmp: it has to be on
# a disk. DEVICE is the program of the nodes, and ZYRE that of the collector. The script builds
# those that are unset; if only ZYRE is set, it is both. INTERFACE is lo by default; one with IPv4 and
# IPv6 carries twice as many beacons. SENSOR is the number of seconds for the sensor of
# docs/guide/device-programs.md, 300 by default, and 0 skips it. It needs Python. FLEET is that for the
# traffic that bench-idle-device.sh measures. It needs root, so the default is 600 for root, and otherwise 0.
set -euo pipefail
rest=${REST:-60} collect=${COLLECT:-600} sensor=${SENSOR:-300} fleet=${FLEET:-$((EUID == 0 ? 600 : 0))} settle=10
export ZYRE_INTERFACE=${INTERFACE:-lo} TMPDIR=${TMPDIR:-/var/tmp}

dir=$(mktemp -d)
trap 'kill $(jobs -p) $(cat "$dir/collector" 2>/dev/null) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT

# build builds a command as for a release, and prints its path.
build() {
	(cd "$(dirname "$0")/.." && CGO_ENABLED=0 go build -trimpath -ldflags '-s -w' -o "$dir/$1" "./cmd/$1") && echo "$dir/$1"
}
device=${DEVICE:-${ZYRE:-$(build zyre-device)}}
((collect == 0)) || zyre=${ZYRE:-$(build zyre)}
port=$((20000 + $$ % 10000))

# mesh starts 8 nodes with the given flags on a new port, and lists their processes in pids.
mesh() {
	pids=()
	port=$((port + 1))
	for i in 1 2 3 4 5 6 7 8; do
		"$device" listen --port $port "$@" >"$dir/$i.log" &
		pids+=($!)
	done
	sleep $settle
	if (($(grep -c ENTER "$dir/1.log") < 7)); then
		echo "bench-rest: the nodes have not connected" >&2
		exit 1
	fi
}

# end stops the nodes that mesh started.
end() {
	kill "${pids[@]}"
	wait "${pids[@]}" || true
}

# total prints the sum of a field in some files of /proc.
total() { awk -v field="$1:" '$1 == field { sum += $2 } END { printf "%.0f", sum }' "${@:2}"; }

# switches prints the wake-ups of all nodes so far.
switches() {
	local pid sum=0
	for pid in "${pids[@]}"; do sum=$((sum + $(total voluntary_ctxt_switches /proc/"$pid"/task/*/status))); done
	echo $sum
}

# resident prints the memory of the largest node, in KiB.
resident() { for pid in "${pids[@]}"; do echo "$(total VmRSS /proc/"$pid"/status)"; done | sort -n | tail -1; }

# row prints a name, the value of an expression, and its unit.
row() { awk -v name="$1" -v unit="$3" "BEGIN { printf \"%-34s %7.1f %s\\n\", name, $2, unit }"; }

# wakeups measures a mesh with the given flags.
wakeups() {
	mesh "${@:2}"
	local before
	before=$(switches)
	sleep "$rest"
	row "wake-ups, $1" "($(switches) - $before) / 8 / $rest" "per second"
	row "memory, $1" "$(resident) * 1024 / 1e6" MB
	end
}

# guide_device measures the node of the guide's sensor, which reports to two gateways every 5 s.
guide_device() (
	examples=$(realpath "$(dirname "$0")/../examples/devices")
	mkdir "$dir/guide"
	ln -s "$(realpath "$device")" "$dir/guide/zyre"
	cd "$dir/guide"
	trap 'kill $(jobs -p); wait' EXIT
	export PATH=$PWD:$PATH ZYRE_PORT=$port ZYRE_ROSTER=office
	zyre roster init office >/dev/null
	for name in gw1 gw2 s1; do zyre roster add $name --out $name >/dev/null; done
	for name in gw1 gw2; do python3 "$examples/gateway.py" --roster $name --box $name.db & done
	zyre roster list >/dev/null
	python3 "$examples/sensor.py" --roster s1 --box s1.db --leaf --low-power &
	sleep $((2 * settle))
	pids=("$(pgrep -P $!)")
	woken=$(switches)
	written=$(total write_bytes "/proc/${pids[0]}/io")
	letters=$(wc -l <history.txt)
	sleep "$sensor"
	written=$(($(total write_bytes "/proc/${pids[0]}/io") - written))
	row "sensor, wake-ups" "($(switches) - $woken) / $sensor" "per second"
	row "sensor, memory" "$(resident) * 1024 / 1e6" MB
	row "sensor, written" "$written / ($(wc -l <history.txt) - $letters) / 1e3" "KB a letter"
	row "sensor, written" "$written / $sensor * 86400 / 1e6" "MB a day"
)

row "program" "$(wc -c <"$device") / 1e6" MB
wakeups ordinary
if "$device" listen --low-power --help >/dev/null 2>&1; then wakeups "all with --low-power" --low-power; fi
(umask 077 && echo "a passphrase for a benchmark" >"$dir/secret")
mesh --secret-file "$dir/secret"
row "memory, with a passphrase" "$(resident) * 1024 / 1e6" MB
end
((sensor == 0)) || guide_device
((fleet == 0)) || "$(dirname "$0")/bench-idle-device.sh" "$device" "$fleet"
((collect > 0)) || exit 0

# A shell adds the counts of a child that has exited to its own. So the figure includes what the
# collector has buffered, and its last checkpoint: a longer run gives a little less.
(
	shell=$BASHPID
	"$zyre" log collect --db "$dir/mesh.db" --port $((port + 1)) >/dev/null &
	echo $! >"$dir/collector"
	wait
	total write_bytes /proc/$shell/io >"$dir/written"
) &
parent=$!
mesh
sleep $settle
sync "$dir"/mesh.db*
before=$(total write_bytes /proc/"$(<"$dir/collector")"/io)
if ((before == 0)); then
	echo "bench-rest: $TMPDIR counts no writes: set TMPDIR to a directory on a disk" >&2
	exit 1
fi
sleep "$collect"
kill "$(<"$dir/collector")"
wait $parent
rm "$dir/collector"
row "collector, written" "($(<"$dir/written") - $before) / $collect * 86400 / 1e6" "MB a day"
end
