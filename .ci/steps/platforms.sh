# shellcheck shell=bash
# Other operating systems and processors.

targets=(windows/amd64 darwin/arm64 linux/arm)
library_targets=(linux/riscv64 freebsd/amd64 android/arm64)
libraries=(./zyre/... ./gossip/... ./filemq/... ./content/... ./cmd/internal/execute) # without the programs and databases
packages_portable=(./zrelog ./zrelog/collector ./filemq ./cmd/internal/execute) # step mac has the core
packages_slow_links=(./zyre ./zrelog/collector ./content ./internal/suite/soak)
packages_32bit=(./zre ./node ./link ./curve ./beacon ./gossip ./filemq ./filemq/engine ./content/internal/pieces)
packages_big_endian=(./zre ./link ./curve ./internal/link/record ./filemq/internal/wire ./{filemq,internal/service,internal/shared,lease/internal}/engine)
max_device_bytes=29200000

# cross: everything compiles and links for other platforms, without a C compiler, and the tests pass vet on systems
# with code of their own. The builds are not optimized, which halves their time. As a shortcut, the step only
# checks types.
step_cross() {
	local -x GOGC=$tool_gogc
	local target
	build_tool typecheck
	for target in "${targets[@]}"; do
		echo "$target"
		cross_typecheck "$target" ./...
		cross_typecheck "$target" -tags=long ./...
		takes_shortcuts || cross_go "$target" build ./...
	done
	for target in "${library_targets[@]}"; do
		echo "$target, libraries"
		cross_typecheck "$target" -tests=false "${libraries[@]}"
		takes_shortcuts || cross_go "$target" build "${libraries[@]}"
	done
	for target in windows/amd64 darwin/arm64; do
		takes_shortcuts || cross_go "$target" vet -tags=long ./...
	done
}

# cross_typecheck OS/ARCH ARGUMENT… checks types for another platform.
cross_typecheck() { GOARM=6 GOOS=${1%/*} GOARCH=${1#*/} "$scratch/typecheck" "${@:2}"; }

# cross_go OS/ARCH COMMAND PACKAGE… runs go build or go vet for another platform.
cross_go() {
	local flags=(-gcflags="all=-N -l -dwarf=false")
	if [[ $1 == windows/* ]] && interop/windows/overlay.sh "$scratch" 2>/dev/null; then
		flags=(-gcflags="all=-N -l" -overlay "$scratch/overlay.json") # as in step windows, to share its cache
	fi
	GOARM=6 GOOS=${1%/*} GOARCH=${1#*/} go "$2" -ldflags=-w "${flags[@]}" "${@:3}"
}

# sizes: zyre-device links for amd64 and for MIPS, and stays within its limits. Without -trimpath, the stripped
# program for amd64 is slightly larger than in a package, but reuses what step test has compiled.
step_sizes() {
	local -x GOGC=$tool_gogc
	local bytes
	GOOS=linux GOARCH=amd64 go build -ldflags='-s -w' -o "$scratch/zyre-device" ./cmd/zyre-device
	bytes=$(wc -c <"$scratch/zyre-device")
	echo "zyre-device: $bytes bytes"
	((bytes <= max_device_bytes)) || die "zyre-device is larger than $max_device_bytes bytes"
	need xz xz-utils || return 0
	interop/mips/build.sh mipsle "$scratch/mipsle"
}

# portable: sessions, streams, files, the log and slow links work without anything that only Linux has. The build
# tag selects the code that Windows runs, and hides the same information on simulated networks. In package
# execute, it selects how macOS finds orphans.
step_portable() {
	local -x GOFLAGS="$GOFLAGS -tags=portable" # for the programs that tests build
	run_tests -tags=long,portable "${packages_portable[@]}"
	ZYRE_TEST_LONG=1 run_tests -tags=long,portable -timeout 30m ./internal/suite/lossy "${packages_slow_links[@]}"
}

# narrow: tests with a 32-bit int, for packages that start no processes, and in big-endian byte order, for
# packages that read and write numbers. If the kernel cannot run such programs, an emulator does, but it
# cannot run their child processes.
step_narrow() {
	need_linux && need qemu-s390x qemu-user || return 0
	local -x GOARCH=386 GOARM=6 ZYRE_TEST_LONG=1
	local run=(run_tests "$no_dwarf")
	if ! "${run[@]}" -run '^$' ./zre >/dev/null 2>&1; then
		GOARCH=arm
		run+=(-exec qemu-arm)
	fi
	"${run[@]}" "${packages_32bit[@]}"
	"${run[@]}" -run 'TestWorlds$' ./tester
	"${run[@]}" -run 'Loopback$|Receiver|Order|Frames|Borrow' ./zyre

	GOARCH=s390x
	ZYRE_TEST_LONG=0
	run=(run_tests "$no_dwarf" -exec qemu-s390x)
	"${run[@]}" "${packages_big_endian[@]}"
	"${run[@]}" -run 'Selector|Choose|Journal|ArrivalF' ./beacon # the emulator swaps the bytes of a datagram's interface
}

# mips: the smallest build for routers works in an emulator, in both byte orders.
step_mips() {
	need_linux && need qemu-mips qemu-user && need xz xz-utils && need ip iproute2 || return 0
	if ! unshare --map-root-user --mount mount -t binfmt_misc none /proc/sys/fs/binfmt_misc; then
		skip "this kernel has no binfmt_misc in user namespaces" # nothing can be installed to fix it
		return
	fi
	twice interop/mips/run.sh
}

# windows: the program for Windows works under Wine, in one mesh with the one for Linux.
step_windows() {
	[[ $(uname -sm) == "Linux x86_64" ]] || cannot "needs Linux on amd64" || return 0
	need wine wine wine64 && need x86_64-w64-mingw32-ld binutils-mingw-w64-x86-64 || return 0
	twice test_under_wine
}

test_under_wine() { interop/windows/run.sh -json | record; }
