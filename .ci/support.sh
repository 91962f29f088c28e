# shellcheck shell=bash
# What the steps share: the environment, and how to run a step, skip it, and install what it needs.

export ZYRE_INTERFACE=lo       # keeps all traffic on this host
export TMPDIR=${TMPDIR:-/tmp}  # so that tests use a disk; only step test lets them use RAM
unset DBUS_SESSION_BUS_ADDRESS # keeps the notifications of chats off the desktop

# Step test has no C compiler and no compiler flags. The other steps build in the same way, so that they share its
# compiled packages. The build cache is a separate one, because step test gives it to another user.
export CI_CACHE=${CI_CACHE:-$(go env GOCACHE)/zyre-ci} # also has tools, and the sources of releases
export GOCACHE=$CI_CACHE/build CGO_ENABLED=0
GOFLAGS="$(go env GOFLAGS) -buildvcs=false" # under sudo, Git may refuse to read the repository
export GOFLAGS
mkdir -p "$GOCACHE"

scratch=${CI_PARENT_SCRATCH:-$(mktemp -d)} # shared with the steps in the background
current_step=
background_logs=() # by process ID
trap finish EXIT
mkdir -p "$scratch/results" # of all tests: see internal/ci/testlog

# Builds that cannot share those packages anyway save time by omitting debug information.
no_dwarf=-gcflags=all=-dwarf=false
# Compilers and linters trade memory for CPU time with this value of GOGC. Tests keep the default.
tool_gogc=400

# check_names part|step NAME… fails unless each name is a part or a step.
check_names() {
	local name
	for name in "${@:2}"; do
		declare -F "$1_$name" >/dev/null || die "no $1 called $name; the $1s are: $(declare -F | sed -n "s/.* $1_//p" | xargs)"
	done
}

run_parts() {
	local part
	check_names part "$@"
	for part; do
		"part_$part"
	done
}

run_steps() {
	local began pid
	check_names step "$@"
	build_tool testlog
	for current_step; do
		for pid in "${!background_logs[@]}"; do
			kill -0 "$pid" 2>/dev/null || join_background "$pid" # so that a failure there ends the run early
		done
		echo "== $current_step (at $SECONDS s)"
		began=$SECONDS
		"step_$current_step"
		printf '%6d s  %s\n' $((SECONDS - began)) "$current_step${CI_PARENT_SCRATCH:+ (in the background)}" >>"$scratch/times"
	done
	current_step=
}

# start_background NICENESS STEP… runs steps one after another, in a process group of their own.
start_background() {
	local log=$scratch/background-$2.log
	set -m
	CI_PARENT_SCRATCH=$scratch nice -n "$1" .ci/run "${@:2}" </dev/null >"$log" 2>&1 &
	background_logs[$!]=$log
	set +m
}

# join_background [PID] waits for those steps, or for all in the background. It prints their output, and exits if
# they have failed.
join_background() {
	local pid code=0
	for pid in ${1:-${!background_logs[*]}}; do
		wait "$pid" || code=$?
		cat "${background_logs[$pid]}"
		unset "background_logs[$pid]"
		((code != 0)) || continue
		current_step="in the background"
		exit "$code"
	done
}

finish() {
	local status=$? pid
	for pid in "${!background_logs[@]}"; do
		kill -- "-$pid" 2>/dev/null || true
	done
	if [[ -z ${CI_PARENT_SCRATCH:-} ]]; then
		cat "$scratch/times" "$scratch/remarks" 2>/dev/null || true
		rm -rf "$scratch" || true
	fi
	((status == 0)) || echo "FAIL: .ci/run $current_step (exit code $status, after $SECONDS s)" >&2
}

# takes_shortcuts reports whether a step may run only a sample of its checks.
takes_shortcuts() { [[ ${CI_SHORTCUTS:-0} == 1 ]]; }

die() {
	echo "$*" >&2
	exit 1
}

# remark TEXT prints a line now, and again in the summary.
remark() { echo "$*" | tee -a "$scratch/remarks"; }

# skip REASON reports that a step, or a part of it, is skipped.
skip() { remark "not run in step $current_step: $*"; }

# cannot REASON is like skip, but returns failure, and ends the run if CI=true.
cannot() {
	[[ ${CI:-} != true ]] || die "step $current_step $*"
	skip "$*"
	return 1
}

# twice COMMAND… repeats a command that fails, and reports that in the summary. It is only for tests that
# measure real time across processes, because a shared machine may suspend one of them for a second.
twice() {
	"$@" && return
	remark "failed once in step $current_step: $*"
	"$@"
}

need_linux() { [[ $(uname -s) == Linux ]] || cannot "needs Linux"; }

need_root() { [[ $(id -u) == 0 && $(uname -s) == Linux ]] || cannot "needs root on Linux"; }

need_npm() { command -v npm >/dev/null || cannot "needs Node.js and npm"; }

# need FILE PACKAGE… installs Debian packages, unless FILE is a program on the path, or matches a file.
need() {
	PATH=$PATH:/usr/sbin:/sbin command -v "$1" >/dev/null || compgen -G "$1" >/dev/null || install_packages "${@:2}" ||
		cannot "needs ${*:2}"
}

need_namespaces() { need_root && need ip iproute2 && need nft nftables; }

install_packages() {
	[[ $(id -u) == 0 ]] && command -v apt-get >/dev/null || return 1
	# A step in the background may also get here, and apt-get update does not wait for its own lock.
	[[ -e $scratch/apt-updated ]] || { flock "$CI_CACHE" apt-get update -qq && touch "$scratch/apt-updated"; } || return
	DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends "$@" >/dev/null
}

# install_tool PACKAGE@VERSION builds a Go program into $CI_CACHE/bin.
install_tool() { GOGC=$tool_gogc GOBIN=$CI_CACHE/bin go install -ldflags=-w "$1"; }

# build_tool NAME builds a program of internal/ci as $scratch/NAME, unless it is there.
build_tool() { [[ -e $scratch/$1 ]] || GOGC=$tool_gogc go build -C internal/ci -ldflags=-w -o "$scratch/$1" "./$1"; }

# build_zyre builds the program as $scratch/zyre. Go links it only the first time.
build_zyre() { go build -ldflags=-w -o "$scratch/zyre" ./cmd/zyre; }

# go_test is go test for all tests, without cached results, and without vet, which step lint runs.
go_test=(go test -tags=long -vet=off -count=1)

# run_tests ARGUMENT… runs go_test, and records which tests have run.
run_tests() { "${go_test[@]}" -json "$@" | record; }

# record reads the output of go test -json. It saves the results, and prints what a plain go test would.
record() { "$scratch/testlog" record "$scratch/results"; }

# list_tests pending|skipped|unrun lists tests by their results so far.
list_tests() { "$scratch/testlog" "$1" "$scratch/results"; }

# find_packages PATTERN FILES [EXCLUDED] sets the array packages to the directories in which one of these files
# matches, except for those that match EXCLUDED.
find_packages() {
	local found
	found=$(git grep -lE --untracked "$1" -- "$2" | sed 's#^#./#; s#/[^/]*$##' | sort -u | grep -Ev "${3:-^$}") ||
		die "no package matches $1"
	mapfile -t packages <<<"$found"
}

# copy_tree DIR copies the work tree without .git and ignored files, as Git would check it out on Windows.
# It does not write to the repository.
copy_tree() {
	local objects
	objects=$(git rev-parse --path-format=absolute --git-path objects)
	local -x GIT_INDEX_FILE=$scratch/index GIT_OBJECT_DIRECTORY=$scratch/objects GIT_ALTERNATE_OBJECT_DIRECTORIES=$objects
	mkdir -p "$GIT_OBJECT_DIRECTORY"
	git read-tree HEAD
	git add --all
	git -c core.autocrlf=true checkout-index --all --prefix="$1/"
}
