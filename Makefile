# Short names for frequent tasks. .ci/run has most of the commands.

.PHONY: help test long race lint fuzz fuzz-long mutants cross bench bench-log bench-libzmq bench-rsync bench-updates bench-files bench-rest bench-wear bench-wifi bench-paths bench-release page page-test releases interop windows postgres chaos networks powercut kills demo demo-svg dist ci
.DEFAULT_GOAL := help

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

test: ## the quick tests; they need no root, network or installs
	go test ./...

long: ## the same with the tests that take long, and with more seeds
	ZYRE_TEST_LONG=1 go test -count=1 -timeout 20m ./...

race: ## quick and long tests under the race detector
	.ci/run race

lint: ## go.mod, golangci-lint, govulncheck, the API of all releases
	.ci/run modules lint vuln api

fuzz: ## each fuzzer for a few seconds
	.ci/run fuzz

fuzz-long: ## an hour over all fuzzers and the mutating proxy (or FUZZ_SECONDS)
	FUZZ_SECONDS=$${FUZZ_SECONDS:-3600} .ci/run fuzz

mutants: ## check that the simulator notices every broken engine
	.ci/run mutants

cross: ## builds for every supported system; tests on 32 bits
	.ci/run cross narrow

bench: ## a short run of every benchmark
	go test -run '^$$' -bench . -benchmem -benchtime 200ms ./...

bench-log: ## the log store: 30 s of writing, and searches in ten million records (minutes, 2 GB)
	go test -count=1 -timeout 60m -run 'TestStorm$$|TestLarge$$' ./zrelog/store/sqlite -storm 30s -large 10000000

bench-libzmq: ## compare zyre bench all with libzmq's sockets; needs a C compiler and libzmq3-dev
	interop/bench-libzmq.sh $(FLAGS)

bench-rsync: ## compare zyre publish with rsync for a large file; installs rsync on Debian
	interop/bench-rsync.sh

bench-updates: ## bytes and time of logs, changed files and many files at 20 Mbit/s, beside rsync, or only ROWS (Linux)
	interop/bench-updates.sh $(ROWS)

bench-files: ## processor time of publish, receive and track for 1 000 and 10 000 files, and at rest (Linux)
	interop/bench-files.sh

bench-rest: ## size, memory and wake-ups of nodes at rest, and what their collector writes (13 minutes; Linux)
	interop/bench-rest.sh

bench-wear: ## what map keepers write to an SD card, with and without --flush (eleven minutes; root, Linux)
	dir=$$(mktemp -d) && trap 'rm -r "$$dir"' EXIT && go build -o "$$dir" ./cmd/zyre && \
		go test -count=1 -timeout 15m -v ./internal/suite/powercut -run Wear -program "$$dir/zyre" -wear 10m

bench-wifi: ## messages, calls and files on emulated WiFi, or only ROWS (six minutes; root, Linux)
	go run ./tester/internal/cmd/benchwifi $(ROWS)

bench-paths: ## setup time of reverse connections, and relayed against direct throughput (three minutes; root, Linux)
	dir=$$(mktemp -d) && trap 'rm -r "$$dir"' EXIT && go build -o "$$dir" ./cmd/zyre && \
		go run ./tester/internal/cmd/benchpaths -program "$$dir/zyre" $(FLAGS)

bench-release: ## compare direct paths with the last release, or with RELEASE (four minutes; Linux)
	interop/bench-release.sh $(or $(RELEASE),310ecf1)

page: ## rebuild the pages of zyre log collect and zyre chat --web (npm)
	cd web && npm ci --no-progress --loglevel=error && npm run --silent lint -- --write && npm run --silent build

page-test: ## test both pages in Chromium (Debian packages, npm)
	interop/page/run.sh

releases: ## test in one mesh with the program of each release
	.ci/run releases

interop: ## test with zyre.js, libzmq and zmq4; needs root on Linux
	interop/run.sh

windows: ## test the program for Windows under Wine, with nodes on Linux
	.ci/run windows

postgres: ## test the log store on a new PostgreSQL server
	.ci/run postgres

chaos: ## test many nodes, tampered connections and hosts without a network (root, Linux)
	.ci/run chaos

networks: ## test the program behind firewalls, NAT and VPNs, in network namespaces (root, Linux)
	.ci/run networks

powercut: ## test what survives a power cut, on file system images (root, Linux)
	.ci/run powercut

kills: ## kill zyre publish, track and filemq 200 times each, or KILLS times (root, Linux)
	.ci/run kills

demo: ## a mesh on loopback that explains itself
	go run ./cmd/zyre demo

demo-svg: ## record the demo as docs/demo.svg, for the README
	dir=$$(mktemp -d) && trap 'rm -r "$$dir"' EXIT && go build -o "$$dir/zyre" ./cmd/zyre && \
		go run ./internal/cmd/record docs/demo.svg 'zyre demo --pace 2.5s' "$$dir/zyre" demo --pace 2.5s

dist: ## archives, packages, checksums and SBOMs of a release, in dist/
	packaging/build.sh

ci: ## all checks of a change
	.ci/run
