#!/usr/bin/env bash
# Usage: boot.sh SYSTEM PACKAGE OLD_PACKAGE SCENARIO CGROUP
#
# Boots systemd in a throwaway copy of SYSTEM, with its own network, mounts, processes and cgroups, and runs a scenario
# there. It needs an empty directory to run in, and the namespaces that run.sh provides.
set -euo pipefail
here=$(dirname "$0") system=$1 package=$2 old_package=$3 scenario=$4 cgroup=$5
clean=(env -i PATH=/usr/sbin:/usr/bin HOME=/root container=zyre-ci)
# These capabilities would reach the host, despite the namespaces.
host_capabilities=-sys_time,-sys_module,-sys_rawio,-syslog,-wake_alarm,-audit_control,-audit_read,-audit_write

# make_root mounts a copy of the system at ./root, with the packages, the guides and the scenarios in /ci.
make_root() {
	mount -t tmpfs tmpfs "$PWD"
	cd "$PWD"
	mkdir upper work root
	mount -t overlay overlay -o "lowerdir=$system,upperdir=$PWD/upper,workdir=$PWD/work" root
	mkdir root/ci
	cp -r "$here"/*.sh "$here/../../docs/guide" root/ci
	cp "$package" root/ci/new.deb
	cp "$old_package" root/ci/old.deb
	echo 127.0.0.1 localhost >root/etc/hosts
	rm -f root/etc/resolv.conf # the host's
	mount -t tmpfs -o mode=755 tmpfs root/dev
	cp -a /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} root/dev
	mknod -m 666 root/dev/ptmx c 5 2
}

# make_network gives the system an interface, whose other end leads nowhere.
make_network() {
	ip link add lan type veth peer name switch
	ip address add 10.0.0.1/24 broadcast + dev lan
	ip link set lan up
	ip link set switch up
}

# This runs as process 1 of the new namespaces. The kernel's settings are read-only there.
start_systemd='
	cd root
	mount -t proc proc proc
	mount --bind -o ro proc/sys proc/sys
	mount -t sysfs -o ro sysfs sys
	mount -t cgroup2 cgroup2 sys/fs/cgroup
	pivot_root . mnt
	umount --lazy /mnt
	mount --make-rshared / # for LoadCredential
	exec "$@" /lib/systemd/systemd'

umask 022
make_root
make_network
"${clean[@]}" chroot root /ci/scenarios.sh "prepare_$scenario"
echo uninitialized >root/etc/machine-id # as in an image, so that this is a first boot
mkdir "$cgroup"
(
	echo "$BASHPID" >"$cgroup/cgroup.procs"
	exec unshare --mount --pid --ipc --uts --cgroup --kill-child \
		sh -ec "$start_systemd" sh setpriv --bounding-set "$host_capabilities" "${clean[@]}"
) &
machine=$!
trap 'kill -KILL "$machine"' EXIT
until init=$(pgrep -x -P "$machine" systemd); do
	kill -0 "$machine"
	sleep 0.1
done
timeout --foreground 15m nsenter --target "$init" --all "${clean[@]}" /ci/scenarios.sh "check_$scenario"
