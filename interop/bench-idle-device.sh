#!/usr/bin/env bash
# Measures an idle device of docs/guide/devices.md. Beside it, each on a network of its own, run mosquitto_sub
# with its defaults, the sensor of docs/guide/device-programs.md, and mosquitto_pub, which sends the same
# readings with QoS 1 and TLS. It needs root on Linux, Python and OpenSSL.
#   interop/bench-idle-device.sh PROGRAM SECONDS
set -euo pipefail
root=$(realpath "$(dirname "$0")/..") program=$1 seconds=$2

# readings prints what the guide's sensor posts, at the same pace.
readings() {
	for ((number = 1; ; number++)); do
		echo "$number $EPOCHSECONDS $(cut -d ' ' -f 1 /proc/loadavg)"
		sleep 5
	done
}

if [ $$ = 1 ]; then # The MQTT client. When process 1 exits, the kernel kills everything that it has started.
	# shellcheck source=/dev/null
	. "$root/docs/testdata/idle.sh"
	mount -t tmpfs lab /run
	ip netns add device
	ip link add broker up type veth peer name eth0 netns device
	ip address add 10.0.0.1/24 dev broker
	ip -n device address add 10.0.0.2/24 dev eth0
	ip -n device link set eth0 up
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=broker \
		-addext subjectAltName=IP:10.0.0.1 -keyout /run/broker.key -out /run/broker.pem
	printf '%s\n' 'user root' 'allow_anonymous true' 'log_dest none' 'listener 1883' \
		'listener 8883' 'certfile /run/broker.pem' 'keyfile /run/broker.key' >/run/broker.conf
	mosquitto -c /run/broker.conf &
	until [ -n "$(ss -Hlt sport 8883)" ]; do
		kill -0 $!
		sleep 1
	done
	if [ "$3" = sensor ]; then
		readings | ip netns exec device mosquitto_pub -h 10.0.0.1 --cafile /run/broker.pem -q 1 -r -t readings/lamp-A17/load -l &
	else
		ip netns exec device mosquitto_sub -h 10.0.0.1 -t firmware &
	fi
	sleep 70
	measure_idle $! "$seconds"
	exit
fi

dir=$(mktemp -d)
trap 'wait; rm -rf "$dir"' EXIT

# measure runs a command, and prints its figures under a name. If it fails, it prints its last output.
measure() {
	"${@:2}" >"$dir/$1.log" 2>&1 || { tail -n 50 "$dir/$1.log" >&2 && return 1; }
	sed -n "s/^idle device/$1/p" "$dir/$1.log"
}

measure "idle device" "$root/docs/testdata/fleet.sh" "$program" "$seconds" &
runs=($!)
measure "sensor" "$root/docs/testdata/fleet.sh" "$program" "$seconds" sensor &
runs+=($!)
if type mosquitto mosquitto_sub mosquitto_pub >/dev/null; then
	apart=(unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$program" "$seconds")
	measure "sensor, mosquitto_pub" "${apart[@]}" sensor &
	runs+=($!)
	measure "idle device, mosquitto_sub" "${apart[@]}" idle
fi
for run in "${runs[@]}"; do wait "$run"; done
