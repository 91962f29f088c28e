# shellcheck shell=sh
# A model of an A/B board with RAUC, which install-firmware reads instead of /etc/default/install-firmware.
# The files A and B have the firmware in each slot, and A.left and B.left the boots that it has left. The file flushed
# is what a power cut leaves of the marker. Every step adds a line to steps, and the power fails at step $CUT.
read -r booted <booted
read -r running <"$booted"
[ "$booted" = A ] && other=B || other=A

stop() {
	echo "$1" >event
	kill -9 $$
	exit 1
}

step() {
	echo "$*" >>steps
	[ "$(wc -l <steps)" != "$CUT" ] || stop cut
}

rauc() {
	[ "$running" != broken-rauc ] || return 1
	case "$1 $2" in
	"status --output-format=shell") echo "RAUC_SYSTEM_BOOTED_BOOTNAME='$booted'" ;;
	"status mark-good") step commit && [ "$running" != read-only ] && echo 3 >"$booted.left" ;;
	"status mark-bad") step mark-bad && echo 0 >"$booted.left" ;;
	"status mark-active") step mark-active && echo 3 >$other.left && echo $other >primary ;;
	info*) step info && echo "RAUC_MF_VERSION='$(cat "$4")'" ;;
	install*)
		[ "$(cat "$2")" != forged ] || { printf 'LastError: wrong signature\nInstalling failed\n' && return 1; }
		step erase && echo 0 >$other.left && echo half >$other
		step write && cp "$2" $other && echo 3 >$other.left && echo $other >primary
		;;
	esac
}

sync() {
	step sync "$1"
	[ "$1" = . ] || { cp "$1" written && return; }
	rm -f flushed
	[ -e install-firmware.state ] || return 0
	cmp -s written install-firmware.state && cp written flushed || : >flushed
}

zyre() {
	step zyre "$2"
	[ "$2" != list ] || [ "$running" = offline ] || echo "gw1 gateway here"
}

restart() { step reboot && stop reboot; }

# While "install-firmware booted" sleeps, the receiver makes its attempt. Other sleeps take a minute and a half.
sleep() {
	if [ "$1" = 360 ]; then
		[ "$running" = hangs ] || ./attempt
		[ ! -e event ] || exit 1
	else
		echo $(($(cat uptime) + 90)) >uptime
	fi
}
