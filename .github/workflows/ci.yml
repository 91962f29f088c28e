name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(sed -n 's/^part_\([a-z_]*\)() .*/\1/p' .ci/run | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  run:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    env:
      CI_CACHE: /var/cache/zyre-ci
    container:
      image: golang:1.27-bookworm
      options: --privileged # tests make network namespaces
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # .ci/run compares with the commit of the last release
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Most of the cache is the standard library, other modules and tools, so it is not saved for every commit.
      - uses: actions/cache@v6
        with:
          path: |
            /var/cache/zyre-ci
            /go/pkg/mod
          key: ${{ matrix.part }}-${{ hashFiles('**/go.sum', '.ci/**') }}
          restore-keys: ${{ matrix.part }}-
      - run: git config --system --add safe.directory "$PWD" # tests ignore the user's configuration
      - run: .ci/run all ${{ matrix.part }}

  # The other systems build everything, run the demo, and test the packages that need no Unix tools.
  native:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    env:
      CGO_ENABLED: "0"
      ZYRE_INTERFACE: lo
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
      - run: go vet ./...
      - run: go run ./cmd/zyre demo
      - run: >-
          go test ./zre ./node ./gossip ./zyre/internal/relay ./filemq ./filemq/{engine,memstore,internal/wire}
          ./internal/{service,shared}/engine ./{shared,letters,lease}/internal/...
      - run: go test ./beacon ./link ./zyre ./internal/zyre/stream ./internal/link/tunnel
      - run: go test -run Glob ./cmd/internal/menu
      - run: go test -tags long -run Rotat ./cmd/internal/logcmd ./internal/zrelog/logfile
