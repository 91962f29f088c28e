# shellcheck shell=bash
# What the scenarios share. All of it runs inside a booted system, or in its image.

# report prints where a scenario has failed.
report() {
	local frame=0
	echo "failed at:"
	while caller "$frame"; do frame=$((frame + 1)); done
	[[ ! -d /run/systemd/system ]] || journalctl --no-pager --no-hostname --lines 40
} >&2

# eventually COMMAND… repeats a command until it succeeds. The forwarders need a minute.
eventually() {
	local deadline=$((SECONDS + 150))
	while ((SECONDS < deadline)); do
		"$@" >/dev/null 2>&1 && return
		sleep 1
	done
	"$@"
}

# equals WANT COMMAND… compares the output of a command, whatever its exit code.
equals() {
	local got
	got=$("${@:2}") || true
	[[ $got != "$1" ]] || return 0
	echo "${*:2}: got '$got', want '$1'" >&2
	return 1
}

property() { systemctl show --value --property "$1" "$2"; }

# block GUIDE TEXT prints the first code block of a guide that contains the text.
block() {
	awk -v wanted="$2" '
		/^```/ && inside && index(text, wanted) { printf "%s", text; found = 1; exit }
		/^```/ { inside = !inside; text = ""; next }
		{ text = text $0 "\n" }
		END { exit !found }' "/ci/guide/$1.md"
}

# follow GUIDE TEXT runs such a block.
follow() {
	local commands
	commands=$(block "$@")
	sh -ec "$commands"
}

# save_unit GUIDE NAME saves a service that a guide prints.
save_unit() { block "$1" "# /etc/systemd/system/$2.service" >"/etc/systemd/system/$2.service"; }

# edit_unit NAME does what systemctl edit does, with standard input.
edit_unit() {
	mkdir -p "/etc/systemd/system/$1.service.d"
	cat >"/etc/systemd/system/$1.service.d/override.conf"
	[[ ! -d /run/systemd/system ]] || systemctl daemon-reload
}

# add_user NAME MEMBER [FLAG…] creates a user with a roster in the default directory.
add_user() {
	useradd --create-home "$1"
	mkdir -p "/home/$1/.config/zyre"
	zyre roster add "${@:2}" --out "/home/$1/.config/zyre/roster"
	chown -R "$1:" "/home/$1"
}

has_booted() { [[ $(systemctl is-system-running 2>/dev/null) =~ ^(running|degraded)$ ]]; }

# is_healthy UNIT… succeeds if the units run, and have never been restarted after an exit.
is_healthy() {
	local unit
	for unit; do
		systemctl --quiet is-active "$unit" && [[ $(property NRestarts "$unit") -eq 0 ]] || return
	done
}

has_logged() { [[ $(journalctl --quiet --unit "$1") == *"$2"* ]]; }

forwarder_of() { systemd-escape --path --template zyre-forward-file@.service "$1"; }

timer_of() { systemd-escape --path --template zyre-forward-file@.timer "$1"; }

# forward_now FILE runs the service of a file without waiting for its timer. It must succeed.
forward_now() {
	local unit
	unit=$(forwarder_of "$1")
	systemctl start "$unit"
	eventually equals 0 property MainPID "$unit"
	equals success property Result "$unit"
}

# stored WORD prints the numbers of the lines "WORD NUMBER" that the collector has, in order, with any repetitions.
stored() {
	zyre log export --db /var/lib/zyre-log/mesh.db --event text | sed -n "s/.*\"text\":\"$1 \([0-9]*\)\".*/\1/p" | sort -n
}

# has_stored WORD COUNT succeeds if the collector has exactly the lines that write_lines numbers from 1 to COUNT.
has_stored() { equals "$(seq "$2")" stored "$1"; }

# write_lines FIRST LAST appends numbered lines to the journal and to two files.
write_lines() {
	seq -f 'entry %g' "$@" | systemd-cat
	seq -f 'pump %g' "$@" >>/var/log/pump.log
	seq -f 'app %g' "$@" >>/var/log/my-app.log
}

has_stored_all() { has_stored entry "$1" && has_stored pump "$1" && has_stored app "$1"; }

# admit_forwarders and admit_server UNIT make services members of the mesh that root owns.
admit_forwarders() {
	zyre roster add web1 --out web1
	follow forwarding-logs 'mv web1'
}

admit_server() {
	zyre roster add "$1" --out logger
	block install 'mv logger' | sed "s/zyre-log/$1/g" | sh -e
	block install ReadWritePaths= | sed "s/zyre-log/$1/g" | edit_unit "$1"
}

start_forwarders() {
	follow forwarding-logs 'enable --now zyre-journal'
	follow forwarding-logs 'enable --now "zyre-forward-file@'
}
