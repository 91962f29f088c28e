#!/usr/bin/env bash
# Runs packaging/scripts/install-firmware with RAUC on devices that follow docs/guide/devices.md. Their slots are files,
# their tools are BusyBox's, and their bootloader counts boots as U-Boot does. It needs root on Linux, loop devices,
# iproute2, BusyBox, OpenSSL, D-Bus, RAUC and squashfs-tools.
#   docs/testdata/firmware.sh PROGRAM                         six devices get good and bad firmware, and lose power
#   docs/testdata/firmware.sh PROGRAM RELEASE GUIDE SCRIPT    a fleet with that program, guide and script upgrades itself, and back
# shellcheck disable=SC2016 # Some commands are expanded on the host that runs them.
set -euo pipefail
if [ $$ != 1 ]; then # When process 1 exits, the kernel kills everything that it has started.
	exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
fi
here=$(dirname "$0") timeout=240
declare -A guides=([current]=$(<"$here/../guide/devices.md") [release]=$(<"${3:-/dev/null}"))
exec 3<"$1" 4<"${2:-/dev/null}" 5<"$here/../../packaging/scripts/install-firmware" 6<"${4:-/dev/null}"
# shellcheck source=docs/testdata/hosts.sh
. "$here/hosts.sh"
cat <&3 >current
cat <&4 >release
sed "1s|.*|#!$lab/busybox/sh|" <&5 >current.script
sed "1s|.*|#!$lab/busybox/sh|" <&6 >release.script
exec 3<&- 4<&- 5<&- 6<&-
chmod +x current release

mkdir busybox steps
for tool in sh awk cat cut grep head id mv rm sed sleep sync tr; do ln -s "$(command -v busybox)" busybox/$tool; done

# A step is a command of an install that changes something, or waits. The power fails before the step whose number or
# text is in the file cut.
cat >bin/step <<'END'
#!/bin/sh
echo "$*" >>/opt/board/steps
cut=$(cat /opt/board/cut)
[ "$cut" = "$(wc -l </opt/board/steps)" ] || [ "$cut" = "$*" ] || exit 0
: >/opt/board/cut
echo "power cut before: $*" >>/opt/board/history
echo cut >/run/power
exec sleep 600
END
for tool in "$lab/busybox/sync" /usr/bin/rauc /usr/local/bin/zyre "$lab/bin/sudo"; do
	printf '#!/bin/sh\n[ -z "$ZYRE_FILE" ] || step %s "$@"\nexec %s "$@"\n' "${tool##*/}" "$tool" >"steps/${tool##*/}"
done
printf '#!/bin/sh\necho reboot >/run/power\n' >bin/reboot

# The bootloader has the files primary, and A and B with the number of boots that each slot has left.
cat >bin/bootloader <<'END'
#!/bin/sh -e
cd /opt/board
case "$1 ${3-}" in
get-primary*) cat primary ;;
get-state*) [ "$(cat "$2")" = 0 ] && echo bad || echo good ;;
"set-state good") echo 3 >"$2" ;;
"set-state bad")
	echo 0 >"$2"
	[ "$2" = "$(cat booted)" ] || { echo half an image >"slot$2" && step "write the slot"; }
	;;
set-primary*)
	step "select the slot"
	echo 3 >"$2"
	echo "$2" >primary
	;;
boot*)
	slot=$(cat primary)
	[ "$(cat "$slot")" != 0 ] || slot=$(echo "$slot" | tr AB BA)
	[ "$(cat "$slot")" != 0 ] || { echo "no slot is bootable" >>history && exit 1; }
	echo $(($(cat "$slot") - 1)) >"$slot"
	echo "$slot" >booted
	;;
esac
END

# init is process 1 of a device, from one boot to the next. An image is an archive of /etc and /usr/local/bin.
cat >bin/init <<'END'
#!/bin/bash -e
lab=${0%/bin/*} slot=$(cat /opt/board/booted)
rm -f /etc/systemd/system/* /etc/default/* /usr/local/bin/* /var/lib/*.pid
tar -xf "/opt/board/slot$slot" -C / --no-overwrite-dir
version=$(cat /etc/firmware-version)
echo "booted $version" >>/opt/board/history
mount -t tmpfs -o mode=755 run /run
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
mkfifo -m 666 /run/power
ip link set eth0 up
case $version in
*crashes) exit ;;
*offline) ip link set eth0 down ;;
*hangs) rm /usr/local/bin/zyre && printf '#!/bin/sh\nexec sleep 600\n' | install /dev/stdin /usr/local/bin/zyre ;;
esac
mkdir /run/dbus
dbus-daemon --config-file /etc/bus.conf --fork
rauc service --mount /run --override-boot-slot "$slot" &
until rauc status &>/dev/null; do sleep 0.1; done
PATH=$lab/steps:$lab/busybox:$PATH systemctl start $(cat /etc/enabled)
read -r event </run/power
[ "$event" = cut ] || systemctl halt
END
chmod +x bin/* steps/*

for name in vendor thief; do
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name -keyout $name.key -out $name.pem 2>/dev/null
done
cat >system.conf <<END
[system]
compatible=lamp
bootloader=custom
statusfile=/opt/board/status
[keyring]
path=$lab/vendor.pem
[handlers]
bootloader-custom-backend=$lab/bin/bootloader
[slot.rootfs.0]
device=/opt/board/slotA
bootname=A
[slot.rootfs.1]
device=/opt/board/slotB
bootname=B
END
cat >bus.conf <<'END'
<busconfig>
	<listen>unix:path=/run/dbus/system_bus_socket</listen>
	<policy context="default">
		<allow user="*"/> <allow own="*"/> <allow send_destination="*"/> <allow receive_sender="*"/>
	</policy>
</busconfig>
END

# build makes the image and the bundle of a version, with the program, the guide and the script of "current" or "release".
build() {
	local guide=${guides[$2]}
	rm -rf factory/{bin/*,lib/*,etc/enabled,etc/default/*,etc/systemd/system/*}
	sed -i /^zyre:/d factory/etc/{passwd,group}
	cp code factory/home
	cp "$2.script" factory/home/install-firmware
	touch factory/home/zyre-device
	save factory "in the image"
	follow factory "# in the image, as root"
	ln -sf "$lab/$2" factory/bin/zyre # to keep the image small
	echo "$1" >factory/etc/firmware-version
	install -D -m 644 system.conf factory/etc/rauc/system.conf
	cp bus.conf factory/etc
	case $1 in *offline | *hangs) echo wait_seconds=8 | install -D -m 644 /dev/stdin factory/etc/default/install-firmware ;; esac
	mkdir "$1"
	on factory tar -cf "$lab/$1/root.img" -C / etc usr/local/bin
	printf '[update]\ncompatible=lamp\nversion=%s\n[image.rootfs]\nfilename=root.img\n' "$1" >"$1/manifest.raucm"
	rauc bundle --cert "${3:-vendor}.pem" --key "${3:-vendor}.key" "$1" "$1.raucb" >bundle.log 2>&1
}

# set_up starts the gateway and the devices with version 1.0, as "current" or "release" says.
set_up() {
	guide=${guides[$1]} devices=("${@:2}")
	ln "$1" bin/zyre
	for name in owner gw1 factory "${devices[@]}"; do host "$name"; done
	start_gateway
	invite_devices
	build 1.0 "$1"
	for name in "${devices[@]}"; do
		cp -a factory/lib/zyre "$name/lib"
		install -d -m 777 "$name/opt/board"
		(
			cd "$name/opt/board"
			umask 0
			cp "$lab/1.0/root.img" slotA
			touch slotB cut steps history
			echo A >primary && echo 3 >A && echo 0 >B
		)
		while on "$name" bootloader boot; do
			on "$name" unshare --pid --fork --kill-child --mount-proc init || true
		done >"$name.log" 2>&1 &
	done
	summary "1\\.0 +${#devices[@]} " >/dev/null
	uninvite
}

fail() { echo "$*" && tail -n 20 ./*/opt/board/history && exit 1; }

# offer rolls out a version. The further arguments are the power cuts of the devices.
offer() {
	local version=$1 name
	echo "== $version (at $SECONDS s)"
	for name in "${devices[@]}"; do
		shift || true
		printf %s "${1-}" >"$name/opt/board/cut"
		: >"$name/opt/board/steps"
		: >"$name/opt/board/history"
	done
	cp "$version.raucb" gw1/home/fw-1.1.bin
	follow gw1 fw.new
}

# expect_running checks that every device has committed a version, and would boot it again.
expect_running() {
	local name board
	for name in "${devices[@]}"; do
		board=$name/opt/board
		[ "$(<"$name/etc/firmware-version")" = "$1" ] || fail "$name does not run $1"
		[ "$(<"$board/$(<"$board/booted")")" = 3 ] || fail "$name has not committed $1"
		cmp -s "$board/booted" "$board/primary" || [ "$(<"$board/$(<"$board/primary")")" = 0 ] || fail "$name would leave $1"
		! grep -qs '^[^ ]* [^ ]* .' "$name/lib/zyre/install-firmware.state" || fail "$name is still installing"
	done
	grep -H 'power cut' ./*/opt/board/history || true
}

# good rolls out a version that every device must end up with. Only a power cut may cause a second flash.
good() {
	local name
	offer "$@"
	summary "$1 +${#devices[@]} +${#devices[@]} ok" | grep "^$1"
	expect_running "$1"
	for name in "${devices[@]}"; do
		[ "$(grep -c 'write the slot' "$name/opt/board/steps")" = 1 ] || grep -q 'power cut' "$name/opt/board/history" ||
			fail "$name has not flashed exactly once"
	done
}

# bad rolls out a version that must fail on two devices for a reason, and leave all of them on the previous one.
bad() {
	local previous=$1 reason=$2 others=$((${#devices[@]} - 2))
	offer "${@:3}"
	summary "( $previous [^:]*failed.*$reason.*){2}$previous +${#devices[@]} .*has stopped" | grep -F "$reason"
	expect_running "$previous"
	[ "$(find ./*/opt/board/steps -empty | wc -l)" = $others ] || fail "$3 has reached more than two devices"
	[ -z "$(cat ./*/opt/board/cut)" ] || fail "a power cut has not happened"
}

survive_bad_firmware() {
	set_up current 1 2 3 4 5 6
	for version in 1.{1,2,3,4} 2-{crashes,offline,hangs}; do build "$version" current; done
	build 2-forged current thief

	offer 1.0
	await '(CONFIRMED.*){6}' cat gw1/lib/zyre-offer.log >/dev/null
	! grep 'write the slot' ./*/opt/board/steps || fail "the running firmware was flashed"

	good 1.1 1 2 3 4 5 6
	bad 1.1 "did not start" 2-crashes "sudo -n reboot"
	bad 1.1 "reached no publisher" 2-offline "rauc status mark-active other" "rauc status mark-bad"
	good 1.2 7 8 9 10 11 12
	bad 1.2 "did not finish the install" 2-hangs
	bad 1.2 "signature verification failed" 2-forged
	good 1.3 13 14 15 16 17 18
	good 1.4 19 20 21 22 23 24
	[ -s 6/opt/board/cut ] || fail "an install has more steps than there were power cuts"

	for count in 2 3 4 5; do # more boots than the bootloader allows a slot that is not marked as good
		nsenter -m -t "$(pgrep --ns "${pids[6]}" --nslist net -xo init)" sh -c 'echo cut >/run/power'
		await "(booted.*){$count}" cat 6/opt/board/history >/dev/null
		await 3 cat "6/opt/board/$(<6/opt/board/booted)" >/dev/null
	done
	summary '1\.4 +6 +6 ok'
	expect_running 1.4
}

upgrade() {
	set_up release 1 2
	build 1.1 release
	for version in 2-offline 2.{0,1,2}; do build "$version" current; done
	good 1.1
	bad 1.1 "reached no publisher" 2-offline
	good 2.0
	good 2.1
	good 1.1
	good 2.2
}

if [ $# = 1 ]; then survive_bad_firmware; else upgrade; fi
echo "== passed (after $SECONDS s)"
