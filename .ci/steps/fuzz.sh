# shellcheck shell=bash
# Fuzzing. Step test already runs the corpus of every fuzzer.

fuzz_seconds=3 # for each fuzzer

# fuzz: runs each fuzzer for a few seconds.
# If FUZZ_SECONDS is set, the fuzzers share three quarters of that time, and the mutating proxy gets the rest.
step_fuzz() {
	local packages package names name fuzzers=() each=$fuzz_seconds
	find_packages '^func Fuzz' '*_test.go' "$outside_module"
	for package in "${packages[@]}"; do
		# One instrumented program serves all fuzzers of a package. With go test, each would link it again.
		GOGC=$tool_gogc go test -tags=long -vet=off "$no_dwarf" -ldflags=-w -fuzz . -c -o "$scratch/fuzz/$package.test" "$package"
		names=$(cd "$package" && "$scratch/fuzz/$package.test" -test.list '^Fuzz')
		for name in $names; do
			[[ $name != Fuzz* ]] || fuzzers+=("$package $name")
		done
	done
	((${#fuzzers[@]})) || die "no fuzzers found"
	[[ -z ${FUZZ_SECONDS:-} ]] || each=$((FUZZ_SECONDS * 3 / 4 / ${#fuzzers[@]}))
	((each)) || die "FUZZ_SECONDS=$FUZZ_SECONDS is less than a second for each of ${#fuzzers[@]} fuzzers"
	echo "${#fuzzers[@]} fuzzers, $each s each"
	for name in "${fuzzers[@]}"; do
		fuzz_one "${name% *}" "${name#* }" "$each"
	done
	[[ -n ${FUZZ_SECONDS:-} ]] || return 0
	go run ./cmd/zyre tester mutate --settle 60s --duration $((FUZZ_SECONDS / 8))s
	go run ./cmd/zyre tester mutate --settle 60s --duration $((FUZZ_SECONDS / 8))s --secure
}

# fuzz_one PACKAGE FUZZER SECONDS runs a fuzzer, and keeps its inputs in the build cache as go test does. It
# limits the minimizing of inputs, on which it would otherwise spend most of the time.
fuzz_one() {
	local out input
	local flags=(-test.paniconexit0 -test.run '^$' -test.fuzz "^$2\$" -test.fuzztime "$3s" -test.fuzzminimizetime 10x)
	flags+=(-test.fuzzcachedir "$GOCACHE/fuzz/$(go list -m)/${1#./}")
	if out=$(cd "$1" && "$scratch/fuzz/$1.test" "${flags[@]}" 2>&1) ||
		# If the time ends during a call, go test reports the deadline as a failure. A real
		# failure names the file with the failing input.
		[[ $out == *"context deadline exceeded"* && $out != *"Failing input written"* ]]; then
		echo "${1#./}.$2: $(grep -o 'execs: [0-9]*' <<<"$out" | tail -1)"
		return
	fi
	echo "$out"
	input=$(sed -n 's/.*Failing input written to \([^ ]*\).*/\1/p' <<<"$out")
	[[ -z $input ]] || cat "$1/$input"
	die "$1 $2 found a failing input"
}
