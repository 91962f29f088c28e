# shellcheck shell=bash
# Functions that follow the guide in the variable guide on several hosts, each with its own network and mount
# namespaces. Stand-ins replace systemd and sudo. Sourcing this file creates the network, and enters the directory lab.
# shellcheck disable=SC2154 # The caller sets guide.
lab=/tmp # The mounts hide these only from the calling script.
mount -t tmpfs -o mode=1777 lab $lab
mount -t tmpfs -o mode=755 run /run
cd $lab || exit
mkdir bin
ln -s "$(realpath "$(command -v awk)")" bin/awk # The hosts have no /etc/alternatives.
ip link add lan up type bridge
trap '[ $? = 0 ] || tail -n 20 $lab/*.log $lab/*/lib/*.log' EXIT

cat >bin/systemctl <<'END'
#!/bin/bash
# run runs a unit's ExecStart with its user, directory, environment and restart policy.
run() {
	setting() { sed -n "s/^$1=//p" "/etc/systemd/system/$unit.service"; }
	condition=$(setting ConditionPathExists) command=$(setting ExecStart) user=$(setting User)
	[ -e "${condition:-/}" ] || return 0
	state=/var/lib/$(setting StateDirectory)
	[ "$state" = /var/lib/ ] || [ "$(stat -c %U "$state")" = "$user" ] || chown -R "$user:" "$state"
	cd "$(setting WorkingDirectory)"
	while :; do
		env -i PATH="$PATH" HOME="$(getent passwd "$user" | cut -d: -f6)" $(setting Environment) \
			setpriv --reuid "$user" --regid "$user" --init-groups sh -c "exec ${command//\$\$/\$}" &
		trap 'kill $!; wait; exit' TERM
		wait $! && [ "$(setting Restart)" != always ] && return
		[ -n "$(setting Restart)" ] || return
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
reboot*) reboot ;;
esac
END
cat >bin/sudo <<'END'
#!/bin/sh
[ "$1" != -n ] || shift
[ "$1" = -u ] || exec "$@"
user=$2 && shift 2
HOME=$(getent passwd "$user" | cut -d: -f6) exec setpriv --reuid "$user" --regid "$user" --init-groups "$@"
END
printf '#!/bin/sh\ntouch /etc/board/reboot\n' >bin/reboot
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
	local output deadline=$((SECONDS + ${timeout:-90}))
	until output=$("${@:2}" 2>&1 || true) && grep -Eqz "$1" <<<"$output"; do
		((SECONDS < deadline)) || { echo "nothing matches $1 in: $output" >&2 && exit 1; }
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

summary() { await "$1" follow owner "zyre inventory --all --summary"; }

# start_gateway creates the mesh on the hosts owner and gw1, and starts the gateway's units.
start_gateway() {
	follow owner "zyre roster init"
	mv owner/home/gw1 gw1/home
	save gw1 "on the gateway"
	follow gw1 "enable --now"
	await 'gw1 +gateway +here' follow owner "zyre roster list"
}

# invite_devices starts the invitation, and saves its code in the file code.
invite_devices() { invite "--count 50" | grep -Eo '[0-9A-Z]{4}(-[0-9A-Z]{4}){5,}' | sed -n 1p >code; }
