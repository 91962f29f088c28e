#!/bin/sh
# Restarts the running services, so that they use the new program. The scripts start it anew for each batch, which a
# restart could repeat.
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload
systemctl try-restart zyre-log.service zyre-gossip.service
