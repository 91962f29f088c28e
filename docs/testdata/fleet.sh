#!/usr/bin/env bash
# Follows docs/guide/devices.md on five hosts: the owner, two gateways and two devices. Each host has
# its own network and mount namespaces. It needs root on Linux, iproute2, curl and Python.
#   docs/testdata/fleet.sh PROGRAM [SECONDS [sensor]]
# With SECONDS, it stops after the first roll-out, and measures an idle device for that long. With "sensor", it first
# installs the programs of docs/guide/device-programs.md on that device and its gateway.
# Stand-ins replace systemd, sudo and the board's tools. A firmware's first line is its version.
# shellcheck disable=SC2016 # Some commands are expanded on the host that runs them.
set -euo pipefail
if [ $$ != 1 ]; then # When process 1 exits, the kernel kills everything that it has started.
	exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
fi
guide=$(<"$(dirname "$0")/../guide/devices.md") idle=${2:-0} kind=${3:-idle}
programs=$(<"$(dirname "$0")/../guide/device-programs.md")
# shellcheck source=/dev/null
. "$(dirname "$0")/idle.sh"
exec 3<"$1"
lab=/tmp # The mount hides it only from this script.
mount -t tmpfs -o mode=755 lab $lab
cd $lab
mkdir bin
cat <&3 >bin/zyre
exec 3<&-
trap '[ $? = 0 ] || tail -n 20 $lab/*.log $lab/*/lib/*.log' EXIT

cat >bin/systemctl <<'END'
#!/bin/bash
# run runs a unit's ExecStart with its user, directory, environment and restart policy.
run() {
	setting() { sed -n "s/^$1=//p" "/etc/systemd/system/$unit.service"; }
	condition=$(setting ConditionPathExists) command=$(setting ExecStart) user=$(setting User)
	[ -e "${condition:-/}" ] || return 0
	[ -z "$(setting StateDirectory)" ] || chown -R "$user:" "/var/lib/$(setting StateDirectory)"
	cd "$(setting WorkingDirectory)"
	while :; do
		env -i PATH="$PATH" HOME="$(getent passwd "$user" | cut -d: -f6)" $(setting Environment) \
			setpriv --reuid "$user" --regid "$user" --init-groups sh -c "exec ${command//\$\$/\$}" &
		trap 'kill $!; wait; exit' TERM
		wait $! && [ "$(setting Restart)" != always ] && return
		sleep "$(setting RestartSec)" &
		wait $!
	done
}
case "$1 ${2-}" in
"enable --now") "$0" enable "${@:3}" && "$0" start "${@:3}" ;;
enable*) echo "${@:2}" >>/etc/enabled ;;
start*)
	for unit in "${@:2}"; do
		[ -e "/proc/$(cat "/var/lib/$unit.pid" 2>/dev/null || echo none)/cwd" ] && continue
		run >>"/var/lib/$unit.log" 2>&1 </dev/null &
		echo $! >"/var/lib/$unit.pid"
	done
	;;
halt*)
	for pid in $(cat /var/lib/*.pid); do kill "$pid" 2>/dev/null && tail --pid "$pid" -s 0.1 -f /dev/null; done
	rm /var/lib/*.pid
	;;
reboot*) touch /etc/board/reboot ;;
esac
END
cat >bin/sudo <<'END'
#!/bin/sh
[ "$1" = -u ] || exec "$@"
user=$2 && shift 2
HOME=$(getent passwd "$user" | cut -d: -f6) exec setpriv --reuid "$user" --regid "$user" --init-groups "$@"
END
cat >bin/flash <<'END'
#!/bin/sh
[ "$(head -n 1 "$1")" != bad ] && cp "$1" /etc/board/firmware
END
cat >bin/running-firmware-is <<'END'
#!/bin/sh
sha256sum /etc/board/firmware | grep -q "^$1"
END
chmod +x bin/*

# block prints the guide's first example that contains a text, or else a command that fails.
block() {
	awk -v want="$1" '/^```/ { if (inside && index(text, want)) { printf "%s", text; found = 1; exit } inside = !inside; text = ""; next }
		{ text = text $0 "\n" } END { if (!found) print "echo the guide has no example with " want "; exit 1" }' <<<"$guide"
}

# on runs a command on a host.
declare -A pids
on() {
	nsenter -t "${pids[$1]}" -n -m env -i -C "$lab/$1/home" \
		HOME="$lab/$1/home" PATH=/usr/local/bin:$lab/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"
}

# follow runs one of the guide's examples on a host.
follow() { on "$1" sh -ec "$(block "$2")"; }

# save saves the guide's files for a host, whose paths are in their first comments.
save() {
	sed -n "s|^# \(/[^ ]*\) $2\$|\1|p" <<<"$guide" | while read -r path; do
		block "# $path $2" | on "$1" tee "$path" >/dev/null
	done
}

# await repeats a command until its output matches a pattern, and prints that output. Error messages can match too.
await() {
	local output deadline=$((SECONDS + 90))
	until output=$("${@:2}" 2>&1 || true) && grep -Eqz "$1" <<<"$output"; do
		((SECONDS < deadline)) || { echo "nothing matches $1 in: $output" && exit 1; }
		sleep 1
	done
	echo "$output"
}

# host creates a host with an empty /etc, /opt, /var/lib and /usr/local/bin, and a serial number.
host() {
	mkdir -p "$1"/{etc/systemd/system,lib,bin,opt/sensor,home,firmware/devicetree/base}
	echo root:x:0:0::/root:/bin/sh >"$1/etc/passwd"
	echo root:x:0: >"$1/etc/group"
	echo "USERGROUPS_ENAB yes" >"$1/etc/login.defs"
	echo "127.0.0.1 localhost" >"$1/etc/hosts"
	printf '%s\0' "$1" >"$1/firmware/devicetree/base/serial-number"
	unshare --net --mount sh -ec "mount --bind $1/etc /etc; mount --bind $1/lib /var/lib; mount --bind $1/bin /usr/local/bin
		mount --bind $1/opt /opt; mount --bind $1/firmware /sys/firmware; echo ready >$1/state; exec sleep infinity" &
	pids[$1]=$!
	await ready cat "$1/state" >/dev/null
	ip link add "$1" up master lan type veth peer name eth0 netns "${pids[$1]}"
	on "$1" sh -ec "ip link set lo up; ip address add 10.0.0.${#pids[@]}/24 broadcast + dev eth0; ip link set eth0 up"
}

# reflash gives a device the guide's image, with firmware 1.0.
reflash() {
	rm -rf "${1:?}"/lib/* "$1/etc/enabled"
	sed -i /^zyre:/d "$1"/etc/{passwd,group}
	install -d -m 777 "$1/etc/board"
	echo 1.0 | install -m 666 /dev/stdin "$1/etc/board/firmware"
	ln -f bin/zyre "$1/home/zyre-device"
	cp code "$1/home"
	save "$1" "in the image"
	follow "$1" "# in the image, as root"
}

# boot starts a device with the firmware in its flash.
boot() {
	head -n 1 "$1/etc/board/firmware" >"$1/etc/firmware-version"
	on "$1" sh -c 'systemctl start $(cat /etc/enabled)'
}

# reboots reboots a device whenever it asks for that.
reboots() {
	while sleep 1; do
		rm "$1/etc/board/reboot" 2>/dev/null || continue
		on "$1" systemctl halt
		boot "$1"
	done
}

# invite follows an example that waits for devices, and uninvite interrupts it.
invite() {
	: >invite.log
	on owner setsid sh -ec "echo \$\$ >$lab/inviter; $(block "$1")" >invite.log 2>&1 &
	await '[0-9A-Z]{4}(-[0-9A-Z]{4}){5,}' cat invite.log
}
uninvite() {
	kill -- "-$(<inviter)" 2>/dev/null || true
	await "No such process" kill -0 -- "-$(<inviter)" >/dev/null
}

# release rolls out a firmware with the given version.
release() {
	{ echo "$1" && seq 200000; } >gw1/home/fw-1.1.bin
	follow gw1 fw.new
}

summary() { await "$1" follow owner "zyre inventory --all --summary"; }

# time_until runs a command, and prints how long it takes until a condition holds.
time_until() {
	local began=$EPOCHREALTIME deadline=$((SECONDS + 90))
	eval "$2" >/dev/null
	until eval "$3"; do
		((SECONDS < deadline)) || exit 1
		sleep 0.02
	done
	awk "BEGIN { printf \"idle device, $1: %.2f s\\n\", $EPOCHREALTIME - $began }"
}

# add_programs follows the section "On a real device" of the guide to device programs.
add_programs() {
	local guide=$programs unit=etc/systemd/system/sensor.service
	block "cat > rules.txt" | grep -E '^(gateway|sensor) ' >>owner/home/rules.txt
	on owner zyre roster rules rules.txt
	block "A complete device" | grep -v 'method="receive"' >A17/opt/sensor/sensor.py
	block "A gateway on one node" | tee gw{1,2}/opt/sensor/gateway.py >/dev/null
	block "# /$unit" | tee A17/$unit | sed 's/sensor\.py/gateway.py/; s/ ZYRE_LEAF=true//' | tee gw{1,2}/$unit >/dev/null
	for name in gw1 A17; do on $name systemctl enable --now sensor; done
	await '^lamp-A17 1 ' cat gw1/lib/zyre/history.txt
}

ip link add lan up type bridge
for name in owner gw1 A17 B42 gw2; do host $name; done
follow owner "zyre roster init"
mv owner/home/gw1 gw1/home
save gw1 "on the gateway"
follow gw1 "enable --now"
await 'gw1 +gateway +here' follow owner "zyre roster list"

invite "--count 50" | grep -Eo '[0-9A-Z]{4}(-[0-9A-Z]{4}){5,}' | sed -n 1p >code
for name in A17 B42; do
	reflash $name
	boot $name
	reboots $name &
done
summary '1\.0 +2 +2 ok'
cat invite.log
uninvite

release 1.1
summary '1\.1 +2 +2 ok'

if [ "$kind" = sensor ]; then
	add_programs
	sleep 70 # A new node on the gateway sends more beacons for a minute.
	measure_idle "$(pgrep --ns "${pids[A17]}" --nslist net -f '^zyre pipe')" "$idle"
	exit
fi

if ((idle > 0)); then
	sleep 70 # The new offer sends more beacons for a minute.
	receiver=$(pgrep --ns "${pids[A17]}" --nslist net -x zyre)
	measure_idle "$receiver" "$idle"
	on A17 systemctl halt
	time_until "reboot to connections" "boot A17" '(($(on A17 ss -Ht state established | wc -l) >= 5))'
	touch released
	time_until "release to first data" "release 1.2" '[ -n "$(find B42/lib/zyre/inbox -type f -newer released -size +8k)" ]'
	exit
fi

on B42 systemctl halt
summary 'lamp-B42 +1\.1 [^:]*offline'
await 'zyre_device_online\{device="lamp-B42",roles="sensor"\} 0' on gw1 curl -s localhost:9464/metrics

on A17 systemctl halt
echo 1.0 >A17/etc/board/firmware
on A17 sed -i 's/^zyre:x:[0-9]*/zyre:x:777/' /etc/passwd # That firmware has another ID for the user.
boot A17
summary 'lamp-A17 +1\.0 [^:]*behind: it has fallen back'
follow gw1 "--reinstall"
summary 'lamp-A17 +1\.1 [^:]* ok'

invite "--extend --count" | grep -F "$(<code)"
uninvite
on A17 systemctl halt
reflash A17
invite "--readmit"
boot A17
await "$(await public-key cat A17/lib/zyre/roster/key | sed -n 's/.*public-key *= *"\(.*\)"/\1/p' | sed 's/[^[:alnum:]]/./g')" cat invite.log
summary 'lamp-A17 +1\.1 [^:]* ok'
uninvite

boot B42
release bad
summary '1\.1 +2 +2 failed.*has stopped'
follow gw1 "--force"
await 'has stopped.*resume.*exit code 1.*exit code 1.*has stopped' cat gw1/lib/zyre-offer.log >/dev/null
release 1.0
summary '1\.0 +2 +2 ok'

{ echo 1.2 && seq 200000; } | tee gw2/home/fw.bin >gw1/home/fw-1.2.bin
follow gw1 "canary.bin --as"
summary '1\.0 +1 +1 ok.1\.2 +1 +1 ok'
on B42 systemctl halt
follow gw1 "mv /var/lib/zyre/canary.bin"
summary 'lamp-A17 +1\.2 [^:]* ok.lamp-B42 .*behind'

add_programs
on owner zyre map set settings every 7
await '^[1-9]' grep -ac every gw1/lib/zyre/gw1.map >/dev/null
on gw1 systemctl halt
follow owner "roster remove gw1"
cp gw1/lib/zyre/gw1.map gw2/home
mv owner/home/gw2 gw2/home
save gw2 "on the gateway"
follow gw2 "# on the new gateway"
follow gw2 gw2.map
await '^lamp-A17 [0-9]+ ' cat gw2/lib/zyre/history.txt >/dev/null
sleep 12 # A new offer would replace any version during its first 10 s.
boot B42
await 'zyre_device_behind\{device="lamp-B42",roles="sensor"\} 0' on gw2 curl -s localhost:9464/metrics
summary '1\.2 +2 +2 ok'
on A17 systemctl halt # Only the new gateway has the settings now.
await '^7' on owner zyre map get settings every
