#!/usr/bin/env bash
# The scenarios of run.sh. prepare_NAME builds an image, and check_NAME runs in it once it has booted.
# Where a guide prints commands or a unit, they are taken from there.
set -eEuo pipefail
# shellcheck source=/dev/null
source /ci/support.sh
trap report ERR
cd /root

# image: a first boot enables nothing and finishes without a collector, and a forwarder without a roster reports that.
prepare_image() {
	dpkg -i /ci/new.deb
	zyre roster init office
	admit_forwarders
	seq -f 'app %g' 3 >/var/log/my-app.log
	systemctl enable "$(timer_of /var/log/my-app.log)"
	# The first boot enables this unit, so the timer fires before the boot has finished.
	printf '[Service]\nType=oneshot\nExecStart=sleep 10\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/slow.service
}

check_image() {
	systemctl is-enabled slow
	equals "$(timer_of /var/log/my-app.log)" find /etc/systemd/system -name 'zyre*' -printf '%f\n'
	is_healthy "$(forwarder_of /var/log/my-app.log)"

	mv /var/lib/zyre/roster /var/lib/zyre/away
	follow forwarding-logs 'enable --now zyre-journal'
	eventually equals auto-restart property SubState zyre-journal
	has_logged zyre-journal /var/lib/zyre/roster
	mv /var/lib/zyre/away /var/lib/zyre/roster

	admit_server zyre-log
	systemctl start zyre-log
	seq -f 'entry %g' 3 | systemd-cat
	eventually has_stored app 3
	eventually has_stored entry 3
}

# servers: the collector and the hub run in an open mesh, with a passphrase and with a roster, and the log is shipped.
prepare_servers() {
	dpkg -i /ci/new.deb
	printf '[Socket]\nListenStream=127.0.0.1:9428\nAccept=yes\n' >/etc/systemd/system/victorialogs.socket
	printf '[Service]\nExecStart=/ci/victorialogs.sh\nStandardInput=socket\n' >/etc/systemd/system/victorialogs@.service
}

check_servers() {
	systemctl enable --now zyre-log zyre-gossip
	zyre log write --wait 1m open 1
	eventually curl -fsS -o /dev/null "http://127.0.0.1:8080/?token=$(cat /var/lib/zyre-log/mesh.db-page.token)"
	is_healthy zyre-log zyre-gossip

	mkdir /etc/zyre
	zyre keygen --passphrase /etc/zyre/secret
	block install LoadCredential= | edit_unit zyre-log
	block install LoadCredential= | edit_unit zyre-gossip
	systemctl restart zyre-log zyre-gossip
	zyre log write --wait 1m --secret-file /etc/zyre/secret secret 1
	is_healthy zyre-log zyre-gossip

	zyre roster init office
	admit_server zyre-log
	admit_server zyre-gossip
	systemctl start zyre-log zyre-gossip
	zyre log write --wait 1m member 1
	has_stored open 1
	has_stored secret 1
	has_stored member 1

	systemctl start victorialogs.socket
	follow forwarding-logs 'enable --now zyre-ship-log.timer'
	eventually grep -qs 'secret 1' /run/shipped
	eventually equals inactive property ActiveState zyre-ship-log.service
	equals '' stored secret
	is_healthy zyre-log zyre-gossip
}

# forwarders: every line arrives once, idle runs are not logged but errors are, and a removal stops everything.
prepare_forwarders() { dpkg -i /ci/new.deb; }

check_forwarders() {
	local unit file
	zyre roster init office
	admit_server zyre-log
	admit_forwarders
	systemctl enable --now zyre-log
	write_lines 1 3
	start_forwarders
	systemctl enable --now "$(timer_of /var/log/my-app.log)"
	eventually has_stored_all 3
	mv /var/log/pump.log /var/log/pump.log.1
	gzip /var/log/pump.log.1
	write_lines 4 6
	eventually has_stored_all 6
	is_healthy zyre-log zyre-journal

	forward_now /var/log/pump.log
	equals '' journalctl --quiet --unit "$(forwarder_of /var/log/pump.log)"
	unit=$(forwarder_of /var/log/absent.log)
	systemctl start "$unit"
	eventually has_logged "$unit" 'Failed with result'
	eventually has_logged "$unit" 'cannot be opened'

	file=$'/var/log/$HOME "it\'s" 100%.log'
	echo odd 1 >"$file"
	forward_now "$file"
	has_stored odd 1

	dpkg --purge zyre
	equals '' systemctl list-units --no-legend --state active,activating 'zyre-*.service' 'zyre-*.timer'
	equals '' find /etc/systemd/system -name 'zyre*' -type l
}

# upgrade: the units of the last release stay enabled and running, and no line is lost or repeated. The collector is
# down during the upgrade, so that the forwarders are in the middle of a run.
prepare_upgrade() {
	dpkg -i /ci/old.deb
}

check_upgrade() {
	local units=(zyre-log zyre-gossip zyre-journal "$(timer_of /var/log/pump.log)" "$(timer_of /var/log/my-app.log)") hub
	zyre roster init office
	admit_server zyre-log
	admit_forwarders
	write_lines 1 3
	systemctl enable --now "${units[@]}"
	eventually has_stored entry 3
	eventually has_stored pump 3
	eventually has_stored app 3
	eventually equals 0 property MainPID "$(forwarder_of /var/log/my-app.log)"
	eventually equals 0 property MainPID "$(forwarder_of /var/log/pump.log)"

	systemctl stop zyre-log
	write_lines 4 6
	systemctl start --no-block "$(forwarder_of /var/log/pump.log)"
	eventually pgrep -f 'zyre log write.* pump.log'
	hub=$(property MainPID zyre-gossip)
	dpkg -i /ci/new.deb
	[[ $(property MainPID zyre-gossip) != "$hub" ]]
	systemctl start zyre-log
	eventually has_stored_all 6

	write_lines 7 9
	eventually has_stored_all 9
	systemctl restart zyre-journal
	write_lines 10 12
	eventually has_stored_all 12
	equals enabled sort -u < <(systemctl is-enabled "${units[@]}")
	is_healthy "${units[@]}"
}

# worker: the farm's unit runs a job, and lets it finish when it is stopped.
prepare_worker() {
	dpkg -i /ci/new.deb
	zyre roster init office
	add_user builder lab1
	save_unit farm zyre-worker
	mkdir -p /usr/local/go/bin project
	printf '#!/bin/sh\ntouch ~/started && sleep 5 && cat result\n' >/usr/local/go/bin/go
	chmod +x /usr/local/go/bin/go
	echo passed >project/result
}

check_worker() {
	systemctl enable --now zyre-worker
	echo ./pump | zyre call test --each --with project --wait 1m >output &
	eventually test -e ~builder/started
	systemctl stop zyre-worker
	wait $!
	grep -x passed output
	equals success property Result zyre-worker
}

# mirror: the two units of a standing mirror keep a copy up to date, across restarts. They share this host, so the
# second one gets its own user.
prepare_mirror() {
	dpkg -i /ci/new.deb
	zyre roster init office
	add_user mirror web1
	add_user copy web2 --role replica
	save_unit mirrors zyre-mirror
	save_unit mirrors zyre-copy
	printf '[Service]\nUser=copy\n' | edit_unit zyre-copy
	install -d -o copy /srv/mirrors
	mkdir /srv/site
	echo one | tee /srv/site/{index,old}.html
	systemctl enable zyre-mirror zyre-copy
}

check_mirror() {
	eventually diff -r /srv/site /srv/mirrors/site
	systemctl stop zyre-mirror zyre-copy
	equals success property Result zyre-mirror
	mv /srv/site/{old,new}.html
	systemctl start zyre-mirror zyre-copy
	eventually diff -r /srv/site /srv/mirrors/site
	echo two >/srv/site/index.html
	eventually diff -r /srv/site /srv/mirrors/site
	is_healthy zyre-mirror zyre-copy
}

# gateway: the gateway's units of a fleet offer a file to a sensor, and record it.
prepare_gateway() { dpkg -i /ci/new.deb; }

check_gateway() {
	save_unit devices zyre-recorder
	save_unit devices zyre-offer
	follow devices 'roster init office'
	zyre roster add lamp --role sensor --out lamp
	follow devices 'mv gw1'
	systemd-run --working-directory /root zyre receive inbox --roster lamp -- cp inbox/fw.bin installed
	echo 1.1 >fw-1.1.bin
	follow devices fw-1.1.bin
	eventually cmp -s fw-1.1.bin installed
	eventually grep -q fw.bin /var/lib/zyre/fleet.jsonl
	is_healthy zyre-recorder zyre-offer
}

# device: the units of a fleet's image join the mesh, commit the running slot, and receive firmware.
prepare_device() {
	dpkg -i /ci/new.deb
	save_unit devices zyre-join
	save_unit devices zyre-receive
	save_unit devices zyre-booted
	echo A17 >/etc/serial
	printf '[Service]\nEnvironment=SERIAL_FILE=/etc/serial\n' | edit_unit zyre-join
	echo 1.0 >/etc/firmware-version
	printf '%s\n' 'slot() { echo A; }' 'commit() { touch committed; }' 'is_running() { true; }' >/etc/default/install-firmware
	mkdir -p /data/zyre /var/lib/zyre
	block devices /data/zyre >>/etc/fstab
	useradd --system --home-dir /var/lib/zyre zyre
	systemctl enable zyre-join zyre-receive zyre-booted
}

check_device() {
	eventually test -e /data/zyre/committed
	follow devices 'roster init office'
	follow devices 'roster invite lamp' >invitation 2>&1 &
	eventually grep 'roster join' invitation
	grep -Eom 1 '([0-9A-Z]{4}-){5,}[0-9A-Z]+' invitation >code
	install -m 600 -o zyre code /var/lib/zyre/code
	systemctl start zyre-join
	eventually test ! -e /var/lib/zyre/code
	rm /data/zyre/committed
	echo 1.0 >fw.bin
	zyre publish fw.bin --expect lamp-A17 --wait 2m
	test -e /data/zyre/committed
}

[[ $1 == prepare_* ]] || eventually has_booted
"$1"
