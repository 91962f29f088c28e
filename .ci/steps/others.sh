# shellcheck shell=bash
# Our programs together with those of others: implementations of ZRE, a database and test runners.

gotestsum=gotest.tools/gotestsum@v1.13.0

# interop: tests our nodes with zyre.js, libzmq and zmq4, in network namespaces. The tests with C Zyre and
# pyre run if those are installed, and are skipped otherwise, even if CI=true.
step_interop() {
	need_root && need_npm || return 0
	local log=$scratch/interop.log names code=0
	env -u ZYRE_INTERFACE interop/run.sh -vet=off -json | record | tee "$log" || code=$?
	((code != 0)) || return 0
	# Like twice, but repeat only the failed tests.
	names=$(sed -n 's/^--- FAIL: \([A-Za-z0-9_]*\) .*/\1/p' "$log" | paste -sd '|')
	[[ -n $names ]] || die "interop failed outside of a test"
	remark "failed once in step interop: $names"
	env -u ZYRE_INTERFACE interop/run.sh -vet=off -json -run "^($names)\$" | record
}

# postgres: runs the tests of log stores on a new PostgreSQL server.
step_postgres() {
	need_postgres || return 0
	test_with_postgres ./zrelog/store/postgres
	build_zyre
	test_with_postgres -run PostgreSQL ./cmd/internal/suite/stored -zyre "$scratch/zyre"
	ZYRE_TEST_LONG=1 test_with_postgres -run Readers/PostgreSQL ./cmd/internal/logcmd
}

test_with_postgres() { zrelog/store/postgres/serve.sh "${go_test[@]}" -json "$@" | record; }

need_postgres() { command -v initdb >/dev/null || need '/usr/lib/postgresql/*/bin/initdb' postgresql; }

# recipes: runs the Go, Python and Node recipes of docs/guide/farm.md on two workers, and compares
# their test results and coverage with local runs.
step_recipes() {
	need_npm && need lcov lcov || return 0
	/usr/bin/python3 -c 'import pytest, coverage, ensurepip, setuptools, wheel' 2>/dev/null ||
		install_packages python3-{pytest,coverage,venv,setuptools,wheel} ||
		cannot "needs pytest, coverage.py, venv, setuptools and wheel" || return 0
	build_zyre
	install_tool "$gotestsum"
	PATH=$CI_CACHE/bin:$PATH run_tests -run Recipe ./cmd/internal/farm -program "$scratch/zyre"
}
