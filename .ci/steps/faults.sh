# shellcheck shell=bash
# The program on hostile networks and disks: network namespaces, file system images and killed processes.

# chaos: tests many nodes on loopback, nodes with tampered connections, and hosts that lose their network, in
# namespaces. It also runs the faults and the examples of "zyre tester app".
step_chaos() {
	build_zyre
	"$scratch/zyre" tester swarm --nodes 20 --duration 30s
	"$scratch/zyre" tester mutate --duration 10s --settle 60s
	"$scratch/zyre" tester mutate --duration 20s --settle 60s --secure
	need_namespaces || return 0
	twice "$scratch/zyre" tester cluster --quick
	# Without one of these, only the example or the fault that uses it is skipped.
	need etcd etcd-server || true
	need etcdctl etcd-client || true
	need_postgres || true
	need mkfs.ext4 e2fsprogs || true
	[[ -w /dev/loop-control ]] || cannot "needs loop devices for the power fault" || true
	twice run_tests -parallel 8 ./cmd/internal/testercmd/apptest -namespaces
}

# networks: runs the program in each situation that docs/guide/discovery.md lists, such as behind a firewall
# or NAT, in network namespaces. The tests mostly wait, so many run concurrently.
step_networks() {
	need_namespaces || return 0
	build_zyre
	run_tests -parallel 16 ./cmd/internal/suite/networks -program "$scratch/zyre"
}

# powercut: copies mounted file system images, and checks that what was acknowledged is in the copy.
step_powercut() {
	need_root && need ip iproute2 && need mkfs.ext4 e2fsprogs || return 0
	if ! losetup --find >/dev/null; then
		skip "this system has no loop devices" # most containers, where nothing can be installed to fix it
		return
	fi
	build_zyre
	run_tests -parallel 16 ./cmd/internal/suite/powercut -program "$scratch/zyre"
}

# firmware: runs packaging/scripts/install-firmware with bad firmware and power cuts, on a model of a board, and with
# RAUC on six devices. A fleet that follows the last release's guide upgrades itself, and goes back.
step_firmware() {
	need_linux || return 0
	ZYRE_TEST_LONG=1 run_tests ./docs -run InstallFirmware -power-cuts
	need_root && need ip iproute2 && need pgrep procps && need busybox busybox && need openssl openssl &&
		need dbus-daemon dbus-daemon && need rauc rauc && need mksquashfs squashfs-tools || return 0
	if ! losetup --find >/dev/null; then
		skip "this system has no loop devices"
		return
	fi
	build_zyre
	docs/testdata/firmware.sh "$scratch/zyre"
	build_release || return 0
	local release=$scratch/releases/${released:0:7}
	docs/testdata/firmware.sh "$scratch/zyre" "$release" "$release-devices.md" "$release-install-firmware"
}

# kills: kills programs that transfer files at random points. They run in a separate network namespace, so
# that the bytes on loopback can be counted. Runs only on request, because it takes twenty minutes; step long
# kills them a few times.
step_kills() {
	need_root && need ip iproute2 || return 0
	go test -tags=long -c -o "$scratch/transfers.test" ./cmd/internal/suite/transfers
	(
		cd cmd/internal/suite/transfers
		for name in Filemq Track Publish; do # one at a time, because they count the bytes on loopback
			ZYRE_TEST_LONG=1 ZYRE_KILLS=${KILLS:-200} unshare --net sh -c 'ip link set lo up && exec "$@"' sh \
				"$scratch/transfers.test" -test.v -test.timeout 2h -test.run "Test${name}SurvivesKills" || exit
		done
	)
}
