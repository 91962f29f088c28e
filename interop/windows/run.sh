#!/usr/bin/env bash
# Builds zyre for Windows and for Linux, and tests both in one mesh, on loopback. Needs Wine and
# the linker of MinGW: Debian's wine, wine64 and binutils-mingw-w64-x86-64.
# Arguments are passed to go test:  interop/windows/run.sh -run Lease -v
set -euo pipefail
cd "$(dirname "$0")/../.."

for tool in wine wineserver x86_64-w64-mingw32-ld; do
	command -v "$tool" >/dev/null || { echo "windows: $tool is missing: install it first" >&2 && exit 1; }
done

dir=$(mktemp -d)
export WINEPREFIX=$dir/prefix WINEDEBUG=-all LC_ALL=C.UTF-8
export WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' # no downloads and no menu entries
unset DISPLAY WAYLAND_DISPLAY
clean() {
	wineserver -k 2>/dev/null || true # ends the programs of this prefix only
	rm -rf "$dir"
}
trap clean EXIT

interop/windows/overlay.sh "$dir"
# Go's runtime needs ProcessPrng, which Wine 8 lacks. This library forwards it to RtlGenRandom.
printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >"$dir/random.def"
x86_64-w64-mingw32-ld -shared -e 0 -o "$dir/bcryptprimitives.dll" "$dir/random.def"

# The compiler's flags and the overlay are those of the step cross in .ci/steps/platforms.sh, whose cached packages this build reuses.
for_windows=(env CGO_ENABLED=0 GOOS=windows GOARCH=amd64 go)
flags=(-gcflags="all=-N -l" -ldflags=-w -overlay "$dir/overlay.json")
"${for_windows[@]}" build "${flags[@]}" -o "$dir/" ./cmd/zyre ./interop/windows/testdata/job
go build -ldflags=-w -o "$dir/" ./cmd/zyre

# Wine's server and services stay for the whole run. Otherwise, a test would start them, and they
# would keep its pipes open.
mkdir "$WINEPREFIX"
wineserver -p300
timeout 10m wine wineboot -i >"$dir/boot.log" 2>&1 </dev/null || { cat "$dir/boot.log" >&2 && exit 1; }
cp -n "$dir/bcryptprimitives.dll" "$WINEPREFIX/drive_c/windows/system32/" || true # later versions have their own

# Only these unit tests: others need what Wine lacks, such as symbolic links.
"${for_windows[@]}" test "${flags[@]}" -vet=off -count=1 -exec wine ./beacon ./internal/base/disk "$@" -run 'Arrival|Lock|SharedFile'
go test -tags=long -vet=off -count=1 -parallel 3 ./interop/windows "$@" -programs "$dir"
