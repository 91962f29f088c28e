#!/usr/bin/env bash
# overlay.sh DIR writes DIR/overlay.json, with which go build makes programs that run under Wine 8.
# It changes one file of Go's package net, which only Windows uses, and none of this project.
set -euo pipefail

net=$(go env GOROOT)/src/net/fd_windows.go
if [[ $net == "$(go env GOMODCACHE)"/* ]]; then
	echo "go cannot change a toolchain that it has downloaded: install $(go env GOVERSION) itself" >&2
	exit 1
fi
{
	# Go opens no UDP socket unless it can set the option SIO_UDP_NETRESET.
	sed 's/windows\.SIO_UDP_NETRESET/syscall.SIO_UDP_CONNRESET/' "$net"
	# os.Root removes files with FileDispositionInformationEx, unless it is told to use an older call.
	echo 'func init() { windows.TestDeleteatFallback = true }'
} >"$1/net.txt"
echo "{\"Replace\": {\"$net\": \"$1/net.txt\"}}" >"$1/overlay.json"
