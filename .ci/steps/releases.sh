# shellcheck shell=bash
# Compatibility with the last release.

read -r _ released <internal/suite/compat/release.txt # its commit
scripts_test=TestScriptsBehaveAsInTheRelease

# api: the exported names, commands, flags, environment variables and JSON fields that the last release's manual shows
# are unchanged, or are listed with an upgrade step. See go doc ./internal/suite/compat.
step_api() {
	run_tests ./internal/suite/compat ./internal/suite/tidy ./cmd/zyre -run 'TestReleased$'
}

# releases: the program of the last release works in one mesh with the current one, on loopback. With root, hosts
# in namespaces follow the guides to rosters and farms, and fleets upgrade themselves.
step_releases() {
	build_release || return 0
	need_namespaces || true # most of the tests run without them
	run_tests ./cmd/internal/suite/releases -programs "$scratch/releases" -parallel 12 -skip "$scripts_test" # they mostly wait
}

# scripts: shell scripts behave as they do with the last release, or the difference is listed with an upgrade step.
step_scripts() {
	need_linux && build_release || return 0
	build_zyre
	twice run_tests ./cmd/internal/suite/releases -programs "$scratch/releases" -current "$scratch/zyre" -run "$scripts_test"
}

# farm: all quick tests get the same verdicts on three workers, of which one is killed, as on one host. Runs
# only on request, because it runs them twice; step releases does it with a few packages.
step_farm() {
	test_on_hosts -timeout 2h -run Farm -farm ./...
}

# roster: prints how long roster changes take in one test of step releases. Runs only on request.
step_roster() {
	test_on_hosts -run RosterOnEightHosts | grep -E ' time: |^(ok|FAIL|skipped|---)'
}

# test_on_hosts ARGUMENT… runs tests on hosts in namespaces, and prints their logs.
test_on_hosts() {
	need_namespaces && build_release || return 0
	"${go_test[@]}" -v ./cmd/internal/suite/releases -programs "$scratch/releases" "$@"
}

# build_release puts the last release's program, its guide to fleets, its install-firmware, and the test peer built with
# its packages in $scratch/releases. It returns failure only if the source is unavailable.
build_release() {
	local -x GOGC=$tool_gogc
	local tree=$CI_CACHE/$released program=$scratch/releases/${released:0:7}
	local build=(go build -C "$tree" -ldflags=-w)
	extract_release "$released" || return
	"${build[@]}" -o "$program" ./cmd/zyre || die "cannot build the release"
	"${build[@]}" -o "$program-peer" "$PWD"/cmd/internal/suite/releases/testdata/peer/*.go || die "cannot build the release's peer"
	cp "$tree/docs/guide/devices.md" "$program-devices.md" || die "cannot copy the release's guide"
	cp "$tree/packaging/scripts/install-firmware" "$program-install-firmware" || die "cannot copy the release's script"
}

# extract_release COMMIT puts the source of a release in $CI_CACHE/COMMIT. If the clone lacks the commit and
# cannot fetch it, it reports a skip and fails. Concurrent calls are safe, because ln is atomic.
extract_release() {
	[[ ! -d $CI_CACHE/$1 ]] || return 0
	if ! git cat-file -e "$1" 2>/dev/null && ! git fetch -q --depth 1 origin "$1"; then
		skip "this clone has no history, and its origin does not have $1"
		return 1
	fi
	local tree
	tree=$(mktemp -d "$CI_CACHE/tree.XXXXXX")
	git archive "$1" | tar -x -C "$tree" || die "cannot extract $1"
	ln -sn "$tree" "$CI_CACHE/$1" || [[ -d $CI_CACHE/$1 ]] || die "cannot store $1"
}
