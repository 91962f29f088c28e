# shellcheck shell=bash
# The commands of the README, on what looks like a fresh machine.

# base_tools are the programs, besides Go, that tests may expect on every Unix system.
base_tools=(
	awk basename bash cat chmod cksum cmp cp cut date dd diff dirname du echo env expr false find grep gzip head
	id kill ln ls mkdir mkfifo mktemp mv nice nohup od printf ps pwd readlink rm rmdir sed seq setsid sh sha256sum
	sleep sort stat stty sync tail tar tee test timeout touch tr true truncate uname uniq wc xargs yes
)

# sample_tests matches the names of the tests that open what a release has stored.
sample_tests='Stored|Version[0-9]|Release|Sample|FirstWindowFile|OldFile'

# test: runs the first commands of the README as printed: the demo, go install and go test.
step_test() {
	if need_linux && need bwrap bubblewrap; then
		on_fresh_machine linux "$PWD" "$(readme_commands)"
	else
		go test -json -count=1 ./... | record # on this machine as it is
	fi
}

# mac: the demo and the core's tests work with the loopback interface and the temporary directory of macOS. The
# tests use the build tag of step portable, which therefore leaves them out.
step_mac() { as_on_a_mac "$PWD" $'go run ./cmd/zyre-demo\nGOFLAGS="-tags=portable -vet=off" make quick'; }

# elsewhere: like step test, but as on a Mac, and in a directory with a space in its name, for which Go compiles
# our packages again. It also runs a sample of the tests with the build tag long, which step long runs as root.
step_elsewhere() {
	local packages commands
	commands=$(readme_commands)
	find_packages '^//go:build long' '*_test.go' "$outside_module"
	as_on_a_mac "/My Projects/go zyre" "$commands"$'\n'"unset ZYRE_TEST_LONG; go test -tags=long -vet=off ${packages[*]}"
}

as_on_a_mac() {
	need_linux && need bwrap bubblewrap && need ip iproute2 && need nft nftables && need make make || return 0
	on_fresh_machine mac "$@"
}

readme_commands() {
	local commands
	commands=$(sed -n '/^```sh$/,/^```$/p' README.md | sed '1d; /^```$/,$d')
	[[ $commands == *"go run "*"go test ./..."* ]] || die "the first commands of README.md lack the demo or the tests"
	# shellcheck disable=SC2016 # The only change to the commands is that tests report in JSON, for record.
	echo 'go() { [ "$1" != test ] || set -- "$@" -json; command go "$@"; }'
	echo "$commands"
	# A quick run opens only some of the samples, and each may depend on the machine that wrote it.
	echo "export ZYRE_TEST_LONG=1; go test -tags=long -vet=off -run '$sample_tests' ./cmd/zyre ./lease ./shared"
}

# with_mac_loopback COMMAND… runs a command in a network whose only IPv4 address is 127.0.0.1, without broadcast.
with_mac_loopback() {
	local user=()
	[[ $(id -u) == 0 ]] || user=(--map-root-user)
	PATH=$PATH:/usr/sbin:/sbin unshare --net "${user[@]}" sh -ec '
		ip link set lo up
		ip route del broadcast 127.255.255.255 table local
		ip route del local 127.0.0.0/8 table local
		# Linux would still deliver the broadcasts of a socket that is bound to the interface.
		nft "add table ip mac; add chain ip mac in { type filter hook input priority 0; }"
		nft add rule ip mac in ip daddr 127.255.255.255 drop
		exec "$@"' sh "$@"
}

# on_fresh_machine linux|mac DIR COMMANDS runs commands in a copy of the tree that appears as DIR. They run as an
# unprivileged user, with only loopback, an empty home, empty temporary directories, and an unusual time
# zone. Of the host, they see only the system's files, Go and its caches.
on_fresh_machine() {
	local system=$1 dir=$2 commands=${3:?} box tool goroot modules as_user=() network=() code=0
	box=$(mktemp -d "$scratch/fresh.XXXXXX")
	goroot=$(go env GOROOT)
	modules=$(go env GOMODCACHE)

	go mod download
	go clean -testcache
	copy_tree "$box/tree"
	mkdir "$box"/{home,tools,temporary,var-temporary}
	chmod 1777 "$box"/*temporary
	for tool in "${base_tools[@]}"; do
		! type -P "$tool" >/dev/null || ln -s "$(type -P "$tool")" "$box/tools"
	done
	if [[ $(id -u) == 0 ]]; then
		chown -R 65534:65534 "$box"/{tree,home} "$GOCACHE"
		as_user=("$(type -P setpriv)" --reuid 65534 --regid 65534 --clear-groups --inh-caps -all)
	fi

	local machine=(
		--unshare-pid --unshare-ipc --new-session --die-with-parent
		--proc /proc --dev /dev --perms 1777 --tmpfs /dev/shm
		--bind "$box/temporary" /tmp --bind "$box/home" /user --ro-bind "$box/tools" /tools
	)
	share_system
	share --bind "$box/var-temporary" /var/tmp
	share --ro-bind "$goroot" "$goroot"
	share --ro-bind "$modules" "$modules"
	share --bind "$GOCACHE" /build-cache
	share --bind "$box/tree" "$dir"
	if [[ $system == mac ]]; then
		network=(with_mac_loopback)
		machine+=(--symlink tmp /var/folders --setenv TMPDIR /var/folders/)
		[[ $(id -u) == 0 ]] || machine+=(--unshare-user --uid "$(id -u)" --gid "$(id -g)" --cap-drop ALL)
		ln -s "$(type -P make)" "$box/tools"
	else
		machine+=(--unshare-net)
	fi
	"${network[@]}" env -i HOME=/user PATH="$goroot/bin:/tools" TZ=Pacific/Chatham GOCACHE=/build-cache GOMODCACHE="$modules" \
		"$(type -P bwrap)" "${machine[@]}" --chdir "$dir" "${as_user[@]}" /bin/sh -exc "$commands" </dev/null | record || code=$?
	chown -R "$(id -u):$(id -g)" "$GOCACHE"
	((code == 0)) || die "the commands of README.md fail on a fresh machine"
	check_leftovers "$box"
	rm -rf "$box"
}

share_system() {
	local dir
	for dir in /usr /etc /sys /bin /sbin /lib*; do
		machine+=(--ro-bind "$dir" "$dir")
	done
}

# share OPTION SOURCE TARGET adds a directory to the array machine, with parents that every user may enter.
share() {
	machine+=(--perms 755 --dir "$(dirname "$3")" "$@")
}

# check_leftovers DIR fails if the commands have written to the home directory, apart from Go's own files.
check_leftovers() {
	local written
	written=$(cd "$1/home" && find . -mindepth 1 \( -path ./go -o -path ./.config/go \) -prune -o ! -path ./.config -print)
	[[ -z $written ]] || die "tests have written to the user's home directory; use hosttest.Main:"$'\n'"$written"
}

# later: the tests with stored samples still pass in five years. The step compiles them with a copy of
# package time whose clock is ahead.
step_later() {
	local source packages
	source=$(go env GOROOT)/src/time/time.go
	sed 's/^\tsec += unixToInternal - minWall$/& + 5*366*secondsPerDay/' "$source" >"$scratch/time.txt"
	! cmp -s "$source" "$scratch/time.txt" || die "time.Now has changed in this version of Go: adapt step later"
	echo "{\"Replace\": {\"$source\": \"$scratch/time.txt\"}}" >"$scratch/later.json"
	find_packages "^func Test.*($sample_tests)" '*_test.go'
	ZYRE_TEST_LONG=1 run_tests "$no_dwarf" -overlay "$scratch/later.json" -run "$sample_tests" "${packages[@]}"
}
