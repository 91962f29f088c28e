#!/usr/bin/env bash
# Builds libzmq/bench.c and runs it with the given arguments. Without arguments, or with flags
# such as --encrypted, it runs "zyre bench all" to compare both, with and without encryption.
# Needs Debian's libzmq3-dev; root installs it if missing.
set -euo pipefail
cd "$(dirname "$0")"

if ! echo '#include <zmq.h>' | cc -E - >/dev/null 2>&1; then
	[[ $(id -u) == 0 ]] && command -v apt-get >/dev/null || {
		echo "bench-libzmq: a C compiler or libzmq3-dev is missing: install them first" >&2
		exit 1
	}
	apt-get update -qq
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq gcc libc6-dev libzmq3-dev >/dev/null
fi
mkdir -p build
cc -O2 -Wall -Wextra -o build/libzmq-bench libzmq/bench.c -lzmq
if (($#)) && [[ $1 != -* ]]; then
	exec build/libzmq-bench "$@"
fi
exec go run ../cmd/zyre bench all --against build/libzmq-bench --against-curve build/libzmq-bench "$@"
