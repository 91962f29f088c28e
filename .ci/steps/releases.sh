# shellcheck shell=bash
# Compatibility with earlier releases.

apidiff=golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f
released=( # the commits of all releases, oldest first
	b68ff69a0671c5126176e49c18737bacaf87e023
	9dde00a9cef830a6243ca058831c0a5094ae038b
	310ecf177903df69dbde9e83ba1aa1bdd4e8fed7
	ad58f38d1952c9f34d75c9319484cfa2ca678fc4
	866fb6c23785d3cdf946a113f6d0b1dcc3957c6d
	7eb1d0ef848bef239d37d4b235096d23a4ae9f88
	2f5fafe3782e95026cb612c535bb6027beac64a9
	2dd0bcbde04dfb078dfd6fe1fc2d7c9a64aa7497
	daa147de2bd373dd1a8add0931256a152dac2165
)
scripts_test=TestScriptsBehaveAsInReleases

# api: every exported name of every release still compiles in a user's program. As a shortcut, it compares
# with only the newest release, which has passed this check with all others. Tests do the same for commands,
# flags, environment variables and JSON fields (TestReleased).
step_api() {
	local -x GOGC=$tool_gogc GOFLAGS="$GOFLAGS -tags=long" # without the tag, a package of only long tests seems removed
	local module commit changes commits=("${released[@]}")
	! takes_shortcuts || commits=("${released[-1]}")
	module=$(go list -m)
	install_tool "$apidiff"
	for commit in "${commits[@]}"; do
		extract_release "$commit" || continue
		echo "${commit:0:7}"
		(cd "$CI_CACHE/$commit" && "$CI_CACHE/bin/apidiff" -m -w "$scratch/api" "$module")
		changes=$("$CI_CACHE/bin/apidiff" -m -incompatible "$scratch/api" "$module" 2>"$scratch/api.log") || die "$(cat "$scratch/api.log")"
		[[ -z $changes ]] || die "names of release ${commit:0:7} have changed: keep the old ones in the package's deprecated.go"$'\n'"$changes"
	done
}

# releases: the program of every release works in one mesh with the current one, on loopback. With root,
# hosts in namespaces follow the roster guide and the farm guide, and one runs the second release. As a
# shortcut, it runs only the last release.
step_releases() {
	local commits=("${released[@]}")
	! takes_shortcuts || commits=("${released[-1]}")
	build_releases "${commits[@]}"
	need_namespaces || true # most of the tests run without them
	[[ -d $scratch/releases ]] || return 0
	run_tests ./cmd/internal/suite/releases -programs "$scratch/releases" -parallel 12 -skip "$scripts_test" # they mostly wait
}

# scripts: shell scripts behave as they do with the last two releases or, as a shortcut, with the last one.
step_scripts() {
	need_linux || return 0
	local commits=("${released[@]: -2}")
	! takes_shortcuts || commits=("${released[-1]}")
	build_releases "${commits[@]}"
	build_zyre
	[[ -d $scratch/releases ]] || return 0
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

# test_on_hosts ARGUMENT… runs tests in which one host has the second release, and prints their logs.
test_on_hosts() {
	need_namespaces || return 0
	build_releases "${released[1]}"
	[[ ! -d $scratch/releases ]] || "${go_test[@]}" -v ./cmd/internal/suite/releases -programs "$scratch/releases" "$@"
}

# build_releases COMMIT… puts the programs of releases in $scratch/releases. If a release has streams, which
# no command offers, it also builds the test peer with the release's packages.
build_releases() {
	local -x GOGC=$tool_gogc
	local commit program flags=(-ldflags=-w) # no compiler flags, so that steps test and api share the packages
	for commit; do
		extract_release "$commit" || continue
		program=$scratch/releases/${commit:0:7}
		go build -C "$CI_CACHE/$commit" "${flags[@]}" -o "$program" ./cmd/zyre
		if [[ -d $CI_CACHE/$commit/internal/transport/stream ]]; then
			go build -C "$CI_CACHE/$commit" "${flags[@]}" -o "$program-peer" "$PWD/cmd/internal/suite/releases/testdata/peer/main.go"
		fi
	done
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
