# shellcheck shell=bash
# The packages, on the systems that they are built for.

debian_suites=(bookworm trixie)
script_tests='^Test(Forward|ShipLog|InstallFirmware)'

# packages: builds the last commit's packages for amd64. Each contains the scripts, and those for systems with systemd
# contain the units, which are valid and not enabled.
step_packages() {
	need_linux && need bsdtar libarchive-tools && need systemd-analyze systemd || return 0
	local dir=$scratch/packages root file
	build_packages HEAD "$dir"
	mkdir "$dir"/{deb,rpm,apk,archive}
	bsdtar -xOf "$dir"/dist/*.deb 'data.tar*' | bsdtar -xC "$dir/deb"
	bsdtar -xC "$dir/rpm" -f "$dir"/dist/*.rpm
	bsdtar -xC "$dir/apk" -f "$dir"/dist/*.apk
	bsdtar -xC "$dir/archive" -f "$dir"/dist/zyre_*.tar.gz --strip-components 1
	for root in "$dir"/{deb,rpm,apk}/usr/bin "$dir/archive/scripts"; do
		for file in "$dir"/packaging/scripts/*; do
			cmp "$file" "$root/${file##*/}"
			[[ -x $root/${file##*/} ]] || die "$root/${file##*/} is not executable"
		done
	done
	bsdtar -xOf "$dir"/dist/zyre-device_*.tar.gz '*/scripts/install-firmware' | cmp - "$dir/packaging/scripts/install-firmware"
	for root in "$dir"/{deb,rpm}/usr/lib/systemd/system "$dir/archive/systemd"; do
		diff -r "$dir/packaging/systemd" "$root"
	done
	for root in "$dir"/{deb,rpm}/usr/lib/systemd/system-preset "$dir/archive/systemd-preset"; do
		diff -r "$dir/packaging/systemd-preset" "$root"
	done
	! grep -E 'systemctl.* (enable|preset|start)' "$dir/packaging/postinstall.sh" || die "the packages must not enable a unit"
	sed -i "s#/usr/bin/\(zyre\|forward-\|ship-log\)#$dir/deb&#" "$dir"/archive/systemd/*
	systemd-analyze verify --man=no "$dir"/archive/systemd/*
}

# build_packages COMMIT DIR builds the packages for amd64 in DIR/dist, unless they are there.
build_packages() {
	[[ ! -d $2 ]] || return 0
	git clone -q . "$2"
	git -C "$2" checkout -q --detach "$(git rev-parse "$1")"
	GOGC=$tool_gogc "$2/packaging/build.sh" linux/amd64
}

# shells: the scripts pass their tests with the shell and tools of each system that gets a package: dash and mawk for
# Debian, bash and gawk for Fedora and openSUSE, and BusyBox for Alpine.
step_shells() {
	need_root && need busybox busybox && need gawk gawk && need mawk mawk && need logrotate logrotate && need curl curl &&
		need xz xz-utils || return 0
	local dir=$scratch/shells tool shell
	mkdir -p "$dir"/{dash,bash,busybox}
	ln -s "$(command -v mawk)" "$dir/dash/awk"
	ln -s "$(command -v gawk)" "$dir/bash/awk"
	for tool in $(busybox --list | grep -vx xz); do # That xz cannot compress, and Alpine omits it.
		ln -s "$(command -v busybox)" "$dir/busybox/$tool"
	done
	for shell in dash bash busybox; do
		echo "$shell"
		# shellcheck disable=SC2016 # The inner shell expands these.
		unshare --mount bash -c 'mount --bind "$1" /bin/sh && PATH=$2:$PATH exec "${@:3}"' - "$(command -v "$shell")" "$dir/$shell" \
			"${go_test[@]}" -json -run "$script_tests" ./docs | record
	done
}

# units: on each release of Debian, boots systemd with the last commit's package, and follows the guides to start its
# units and theirs. One system is upgraded from the last release. The checks are in .ci/systemd.
step_units() {
	[[ $(uname -sm) == "Linux x86_64" ]] || cannot "needs Linux on amd64" || return 0
	need_root && need ip iproute2 && need pgrep procps && need debootstrap debootstrap || return 0
	[[ -n $(findmnt -nt cgroup2) ]] || cannot "needs cgroup2" || return 0
	git cat-file -e "$released" || cannot "needs the history of the last release" || return 0
	local suite
	build_packages HEAD "$scratch/packages"
	build_packages "$released" "$scratch/released-packages"
	for suite in "${debian_suites[@]}"; do
		echo "$suite"
		install_debian "$suite"
		.ci/systemd/run.sh "$CI_CACHE/$suite" "$scratch"/{packages,released-packages}/dist/*.deb
	done
}

# install_debian SUITE installs a minimal system in $CI_CACHE/SUITE, unless it is there.
install_debian() {
	local tree=$CI_CACHE/$1.new
	[[ ! -d $CI_CACHE/$1 ]] || return 0
	rm -rf --one-file-system "$tree"
	# The namespace keeps the mounts of debootstrap out of the cache.
	unshare --mount debootstrap --variant=minbase --include=systemd,dbus,procps,curl "$1" "$tree" >"$scratch/debootstrap.log" ||
		die "debootstrap has failed: $(tail -n 5 "$scratch/debootstrap.log")"
	mv "$tree" "$CI_CACHE/$1"
}
