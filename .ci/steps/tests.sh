# shellcheck shell=bash
# The Go tests beyond step test: in full, under the race detector, and with more seeds.

# without_race matches the packages that step race leaves out. Engines, source checks and the simulator have
# no goroutines, except for one test that compares two runs. The tests in docs, stopping and stored run programs that are built
# without the detector. Soak tests are several times slower with it, so step race runs only two of them.
without_race='/(engine|internal/(box|calls|exchange|machine|member)|node|content/swarm|docs|internal/suite/(tidy|stopping|stored)|tester|tester/mutants|internal/suite/soak)$'

# outside_module matches the directories with Go files that are not packages of a plain build of this module.
outside_module='/testdata/|^./interop$|^./interop/grpc|/natsbench'

# concurrency matches the code of a package that uses goroutines, or unsafe pointers, which the detector
# also checks. A package that starts goroutines through another one must check for leaks, so it matches too.
concurrency='goleak|(cli|host)test\.Main|zyretest"|"(sync|sync/atomic|net/http|os/exec|testing/synctest|unsafe)"|^[[:space:]]*go |\.Go\(|\.Parallel\(|AfterFunc'

# session_limits matches the hundreds of simulations in zyre/session_limits_simulated_test.go. In full, they
# take minutes with the detector.
session_limits='^Test(AnOutageJust|AResetAndAnOutageJust|ASessionWaitsForAnotherPath|APeerThatLosesPowerExits|APeerThatCrashesExits|AFullQueueEndsTheSession)'

# SQLite, which is translated from C, is four times as fast without the race detector. Add no package
# that uses generic code: the linker would use its uninstrumented copy for all other packages too.
race_flags=(-race "$no_dwarf" -gcflags=modernc.org/{sqlite/lib,libc,memory}="-race=false -dwarf=false")

# need_test_tools installs the programs without which some tests are skipped, as they are in step test.
need_test_tools() {
	need mosquitto mosquitto || true
	need mosquitto_sub mosquitto-clients || true
	need dbus-daemon dbus-daemon || true
	need ip iproute2 || true
}

# long: runs in full the packages that have more to run than in step test: slow tests, more seeds, or tests
# that need root or other programs.
step_long() {
	need_test_tools
	local -x ZYRE_TEST_LONG=1
	local packages
	find_packages 'long\.(Only|Pick|Wanted)|ZYRE_TEST_LONG|exec\.LookPath|os\.Gete?uid' '*_test.go' "$outside_module"
	run_tests -timeout 30m "${packages[@]}"
	run_tests -run 'TestLimitOf(Entries|Bytes)$|TestAMillionLanes$' ./shared ./letters -limits
}

# race: runs the tests under the race detector. As a shortcut, it runs only the quick tests of the packages
# with concurrency.
step_race() {
	need "$(go env CC)" gcc libc6-dev || return 0
	need_test_tools
	local -x CGO_ENABLED=1 ZYRE_TEST_LONG=1
	local -x GORACE="atexit_sleep_ms=50 ${GORACE:-}" # by default, every program sleeps for a second when it exits
	local packages skipped="^TestADayInTheOffice\$|$session_limits"
	local excluded="$without_race|$outside_module"
	if takes_shortcuts; then
		find_packages "$concurrency" '*.go' "$excluded"
		ZYRE_TEST_LONG=0
	else
		find_packages '^package ' '*.go' "$excluded"
	fi
	GOGC=$tool_gogc go list -export -test "${race_flags[@]}" "${packages[@]}" >/dev/null # compiles them
	run_tests "${race_flags[@]}" -timeout 20m -skip "$skipped" "${packages[@]}"
	# Long simulations get one thread. With two, the detector itself can crash in Go 1.26, where all
	# threads that run the timers of a simulation share one of its contexts.
	run_tests "${race_flags[@]}" -cpu 1 -run 'Chaos/secure|Bridges/chaos|ADayInTheOffice' ./internal/suite/soak ./internal/talk
	run_tests "${race_flags[@]}" -run 'TestOneSeedIsOneRun$' ./tester
}

# sim: simulates meshes with fixed seeds and with one taken from the commit, checks that a seed gives the
# same run in two processes, and measures the times of discovery and detection. It also runs the roster
# seeds that follow those of step long, and healthy nodes and their layers on a lossy network. Each seed of
# TestHealthyNodes is 52 runs, and step long has run the first five.
step_sim() {
	local commit first second seeds=300 lossy_seeds=204 layer_seeds=20 sim=(go run ./cmd/zyre tester sim)
	if takes_shortcuts; then
		seeds=100
		lossy_seeds=16
		layer_seeds=4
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
	ZYRE_TEST_LONG=1 run_tests -timeout 60m -cpu 1 -run PacketLoss ./internal/suite/soak -first 5 -seeds "$layer_seeds"
}

# mutants: the simulator must detect every broken engine. Runs only on request; step long tries a few of them.
step_mutants() {
	run_tests -timeout 60m -run 'TestMutants$|TestScripted$|TestLayers$' ./tester/mutants -all
}
