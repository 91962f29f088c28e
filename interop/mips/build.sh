#!/usr/bin/env bash
# Builds the smallest zyre-device for MIPS. For little-endian MIPS, it also checks the size, which needs xz.
#   interop/mips/build.sh mipsle|mips OUTPUT
set -euo pipefail
arch=${1:?pass mipsle or mips}
program=$(realpath "${2:?pass the path of the program}")
cd "$(dirname "$0")/../.."

max_bytes=21100000
max_compressed=4900000

CGO_ENABLED=0 GOOS=linux GOARCH=$arch GOMIPS=softfloat GOFLAGS="${GOFLAGS:-} $(packaging/mips-flags.sh)" \
	go build -trimpath -ldflags='-s -w' -o "$program" ./cmd/zyre-device
[[ $arch == mipsle ]] || exit 0

bytes=$(wc -c <"$program")
compressed=$(xz -c "$program" | wc -c)
echo "$arch: $bytes bytes, $compressed with xz"
if ((bytes > max_bytes || compressed > max_compressed)); then
	echo "$arch: want at most $max_bytes and $max_compressed bytes" >&2
	exit 1
fi
