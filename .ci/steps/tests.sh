# shellcheck shell=bash
# The Go tests beyond step test: in full, under the race detector, and with more seeds.

# without_race matches the packages that never run under the race detector. Engines, source checks and the simulator have
# no goroutines, except for one test that compares two runs. The tests in docs, stopping and stored run programs that are built
# without the detector. Soak tests are several times slower with it, so step race_apps runs only two of them.
without_race='/(engine|internal/(box|calls|exchange|machine|member)|node|content/internal/swarm|docs|internal/suite/(tidy|stopping|stored)|tester|tester/internal/mutants|internal/suite/soak)$'

# outside_module matches the directories with Go files that are not packages of a plain build of this module.
outside_module='/testdata/|^./interop$|^./interop/grpc|/natsbench|^./internal/ci/'

# concurrency matches the code of a package that uses goroutines, or unsafe pointers, which the detector
# also checks. A package that starts goroutines through another one must check for leaks, so it matches too.
concurrency='goleak|(cli|host)test\.Main|zyretest"|"(sync|sync/atomic|net/http|os/exec|testing/synctest|unsafe)"|^[[:space:]]*go |\.Go\(|\.Parallel\(|AfterFunc'

# session_limits matches the hundreds of simulations in zyre/session_limits_simulated_test.go. In full, they
# take minutes with the detector.
session_limits='^Test(AnOutageJust|AResetAndAnOutageJust|ASessionWaitsForAnotherPath|APeerThatLosesPowerExits|APeerThatCrashesExits|AFullQueueEndsTheSession)'

# SQLite, which is translated from C, is four times as fast without the race detector. Add no package
# that uses generic code: the linker would use its uninstrumented copy for all other packages too.
race_flags=(-race "$no_dwarf" -gcflags=modernc.org/{sqlite/lib,libc,memory}="-race=false -dwarf=false")

# applications matches the packages that step race leaves to step race_apps.
applications='^./(cmd|chat|examples|tester|internal/(chat|suite))(/|$)'

# need_test_tools installs the programs without which some tests are skipped, as they are in step test.
need_test_tools() {
	need mosquitto mosquitto || true
	need mosquitto_sub mosquitto-clients || true
	need dbus-daemon dbus-daemon || true
	need ip iproute2 || true
	need curl curl || true
	need logrotate logrotate || true
	need lsof lsof || true
	need strace strace || true
	need unzip unzip || true
	need bsdtar libarchive-tools || true
	need mount.exfat-fuse exfat-fuse || true
	need mkfs.exfat exfatprogs || true
	need /usr/lib/python3/dist-packages/fusepy.py python3-fusepy || true
}

# long: runs every test with all its seeds, on a disk, and with root and other programs. As a shortcut, it runs
# only the tests that step test has left out or run in part, and repeats none merely for more seeds.
step_long() {
	need_test_tools
	local -x ZYRE_TEST_LONG=1
	local pending names=. packages=(./...)
	if takes_shortcuts; then
		pending=$(list_tests pending)
		names="^($(cut -d' ' -f2 <<<"$pending" | sort -u | paste -sd'|'))\$"
		mapfile -t packages < <(cut -d' ' -f1 <<<"$pending" | sort -u)
	fi
	# Many of these tests mostly wait, so one package more than there are CPUs runs at a time.
	run_tests -p $(($(getconf _NPROCESSORS_ONLN) + 1)) -timeout 30m -run "$names" "${packages[@]}"
	run_tests -run 'TestLimitOf(Entries|Bytes)$|TestAMillionLanes$' ./shared ./letters -limits
	takes_shortcuts || run_tests -timeout 30m -run 'TestDefaultLimits$' ./letters -limits
}

# race: runs the quick and long tests of the library under the race detector. As a shortcut, it runs only the
# quick tests of race_sample.
step_race() {
	need_race_detector || return 0
	local -x ZYRE_TEST_LONG=1
	local packages
	! takes_shortcuts || ZYRE_TEST_LONG=0
	find_race_packages
	compile_for_races "${packages[@]}"
	test_for_races -skip "$session_limits" "${packages[@]}"
}

# race_build: only compiles the tests of step race, which is work for idle CPUs.
step_race_build() {
	need_race_detector || return 0
	local packages
	find_race_packages
	compile_for_races "${packages[@]}"
}

# find_race_packages sets the array packages to those of step race.
find_race_packages() {
	local excluded="$without_race|$outside_module|$applications"
	if takes_shortcuts; then
		find_packages "$concurrency" '*.go' "$excluded"
		mapfile -t packages < <(printf '%s\n' "${packages[@]}" | grep -Fx "$(race_sample)")
	else
		find_packages '^package ' '*.go' "$excluded"
	fi
}

# race_sample prints the directories of the core and of the main layers.
race_sample() {
	{
		go list -deps -f '{{if and .Module .Module.Main}}{{.ImportPath}}{{end}}' ./zyre
		go list ./{service,content,filemq,zrelog,lease}/...
	} | sed "s#^$(go list -m)#.#"
}

# race_apps: like step race, for the commands, the chat, the testers and the suites.
step_race_apps() {
	need_race_detector || return 0
	local -x ZYRE_TEST_LONG=1
	local packages
	find_packages '^package ' '*.go' "$without_race|$outside_module"
	mapfile -t packages < <(printf '%s\n' "${packages[@]}" | grep -E "$applications")
	compile_for_races "${packages[@]}"
	test_for_races -skip '^TestADayInTheOffice$' "${packages[@]}"
	test_for_races -run 'Chaos/secure|Bridges/chaos|ADayInTheOffice' ./internal/suite/soak ./internal/chat/talk
	test_for_races -run 'TestOneSeedIsOneRun$' ./tester
}

need_race_detector() { need "$(go env CC)" gcc libc6-dev && need_test_tools; }

# compile_for_races PACKAGE… compiles tests with the race detector, faster than go test would.
compile_for_races() { CGO_ENABLED=1 GOGC=$tool_gogc go list -tags=long -export -test "${race_flags[@]}" "$@" >/dev/null; }

# test_for_races ARGUMENT… is like run_tests, with the race detector. By default, every program would sleep for
# a second when it exits.
test_for_races() { CGO_ENABLED=1 GORACE="atexit_sleep_ms=50 ${GORACE:-}" run_tests "${race_flags[@]}" -timeout 20m "$@"; }

# sim: simulates meshes with fixed seeds and with one taken from the commit, checks that a seed gives the
# same run in two processes, and measures the times of discovery and detection. It also runs the roster
# seeds that follow those of step long, and healthy nodes and their layers on a lossy network. Each seed of
# TestHealthyNodes is 52 runs, and step long has run the first five. Each seed of TestDenseFades is five pairs.
step_sim() {
	local commit first second seeds=300 lossy_seeds=204 layer_seeds=20 fade_seeds=2000 sim=(go run ./cmd/zyre tester sim)
	if takes_shortcuts; then
		seeds=100
		lossy_seeds=16
		layer_seeds=4
		fade_seeds=150
	fi
	commit=$(git rev-parse HEAD 2>/dev/null || echo 1)
	run_tests -timeout 60m -run 'TestWorlds$' ./tester -first 1 -worlds "$seeds"
	"${sim[@]}" --seed $((16#${commit:0:12}))
	first=$("${sim[@]}" --seed 7 --json)
	second=$("${sim[@]}" --seed 7 --json)
	[[ $first == "$second" ]] || die "two runs with the same seed differ:"$'\n'"$first"$'\n'"$second"
	run_tests -timeout 60m -run 'Table$' ./tester -tables # it may get little CPU time
	run_tests -timeout 60m -run 'Roster$' ./internal/suite/soak -first 5 -roster-seeds 24
	run_tests -timeout 60m -run HealthyNodes ./internal/suite/lossy -first 6 -seeds "$lossy_seeds"
	run_tests -timeout 60m -run DenseFades ./internal/suite/lossy -seeds "$fade_seeds"
	ZYRE_TEST_LONG=1 run_tests -timeout 60m -cpu 1 -run PacketLoss ./internal/suite/soak -first 5 -seeds "$layer_seeds"
}

# mutants: the simulator must detect every broken engine. Runs only on request; step long tries a few of them.
step_mutants() {
	run_tests -timeout 60m -run 'TestMutants$|TestScripted$|TestLayers$' ./tester/internal/mutants -all
}
