#!/bin/sh
# Stops and disables the services, unless this is an upgrade: dpkg then passes "upgrade", rpm 1.
case $1 in upgrade | 1) exit 0 ;; esac
command -v systemctl >/dev/null || exit 0
set -- zyre-ship-log.timer zyre-journal.service zyre-log.service zyre-gossip.service
[ ! -d /run/systemd/system ] || systemctl stop "$@" zyre-ship-log.service 'zyre-forward-file@*.timer' 'zyre-forward-file@*.service'
systemctl disable "$@" zyre-forward-file@.timer
