#!/usr/bin/env bash
# Builds the files of a release in dist/:
#
#   packaging/build.sh              for every system
#   packaging/build.sh linux/arm64  only for these
#
# The same commit and version of Go give identical files. Needs Linux, git and zip.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.1
cyclonedx=github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0
targets=(linux/amd64 linux/arm64 linux/arm linux/riscv64 linux/mips linux/mipsle windows/amd64 darwin/amd64 darwin/arm64 freebsd/amd64)
(($# == 0)) || targets=("$@")

SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH CGO_ENABLED=0 GOARM=6 GOMIPS=softfloat GOFLAGS=-trimpath TZ=UTC LC_ALL=C
umask 022
work=$PWD/dist/build # the contents of the archives and packages
rm -rf dist
mkdir -p "$work"

GOBIN=$work go install "$nfpm"
GOBIN=$work go install "$cyclonedx"

# build NAME FILE compiles a program for GOOS and GOARCH. The program reports its commit.
build() { go build -buildvcs=true -ldflags='-s -w' -o "$2" "./cmd/$1"; }

# licenses NAME prints the licenses of Go, of each module in a program for a target, and of the
# packages in the scripts of the web pages.
licenses() {
	local module dir
	{
		echo "Go $(go env GOROOT)"
		go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' "./cmd/$1" | sort -u
	} | while read -r module dir; do
		find "$dir" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' -o -name 'edl-v10' \) | sort >"$work/found"
		[[ -s $work/found ]] || { echo "$module has no license" >&2 && return 1; }
		printf '\n==== %s\n\n' "$module"
		xargs -d '\n' cat <"$work/found"
	done
	[[ $1 == zyre ]] || return 0
	for dir in zrelog/page cmd/internal/chat/web; do
		printf '\n==== %s\n\n' "$dir"
		cat "$dir/dist/licenses.md"
	done
}

# archive PROGRAM DIRECTORY adds a program to a directory in $work, and writes its archive and SBOM.
archive() {
	local name=$2 folder=$work/$2 file=$work/$2/$1
	echo "$name"
	[[ $GOOS != windows ]] || file+=.exe
	build "$1" "$file"
	licenses "$1" >"$folder/THIRD_PARTY_LICENSES"
	"$work/cyclonedx-gomod" bin -json -noserial -notimestamp -output "dist/$name.sbom.json" "$file"
	find "$folder" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
	case $GOOS in
	windows) (cd "$work" && find "$name" | sort | zip -qX "../$name.zip" -@) ;;
	*) tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -c "$name" | gzip -9n >"dist/$name.tar.gz" ;;
	esac
}

build zyre "$work/zyre"
read -r _ version commit _ < <("$work/zyre" version)
[[ $commit == [0-9a-f]* ]] || { echo "Go cannot determine the commit: build from a clone, not a worktree" >&2 && exit 1; }
# Packages name a commit after a release by its time, so that they sort between that release and the next.
VERSION=${version#v}
VERSION=${VERSION/+dev/+git$(date -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)}
apk_version=${VERSION/+git/-git} # nfpm turns this into Alpine's suffix _git
if [[ $commit == *+dirty ]]; then
	[[ $VERSION == *+* ]] && VERSION+=.dirty || VERSION+=+dirty
	apk_version+=+dirty
fi

common=$work/common
mkdir -p "$common/completions"
cp LICENSE "$common"
"$work/zyre" man "$common/man"
gzip -9n "$common"/man/*
for shell in bash zsh fish; do
	"$work/zyre" completion "$shell" >"$common/completions/zyre.$shell"
done
"$work/zyre" completion powershell >"$common/completions/zyre.ps1" # runs no other name

for target in "${targets[@]}"; do
	export GOOS=${target%/*} GOARCH=${target#*/}
	suffix=${VERSION}_${GOOS}_${GOARCH/%arm/armv6}
	if [[ $GOOS == linux ]]; then
		install -D -m 644 LICENSE "$work/zyre-device_$suffix/LICENSE"
		install -D packaging/scripts/install-firmware "$work/zyre-device_$suffix/scripts/install-firmware"
	fi
	if [[ $GOARCH == mips* ]]; then # Routers have little flash, so they get only the smallest build.
		GOFLAGS="$GOFLAGS $(packaging/mips-flags.sh)" archive zyre-device "zyre-device_$suffix"
		continue
	fi
	name=zyre_$suffix
	cp -r "$common" "$work/$name"
	[[ $GOOS != linux ]] || cp -r packaging/{scripts,systemd,systemd-preset,desktop} "$work/$name"
	archive zyre "$name"
	[[ $GOOS == linux ]] || continue
	archive zyre-device "zyre-device_$suffix"
	ln -sfn "$name" "$work/package"
	for packager in deb rpm apk; do
		package_version=$VERSION
		[[ $packager != apk ]] || package_version=$apk_version
		VERSION=$package_version ARCH=${GOARCH/%arm/arm6} "$work/nfpm" package -f packaging/nfpm.yaml -p "$packager" -t dist >/dev/null
	done
done

rm -r "$work"
cd dist
for file in *~*; do # GitHub would rename it
	[[ ! -e $file ]] || mv "$file" "${file//\~/-}"
done
sha256sum -- * >SHA256SUMS
cat SHA256SUMS
