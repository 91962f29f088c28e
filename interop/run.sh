#!/usr/bin/env bash
# Runs this project's nodes against third-party implementations, in two network namespaces
# connected by a veth pair. Installs missing packages. Needs root, Go and node.
# Arguments are passed to go test:  interop/run.sh -run TestWhispers -race
set -euo pipefail
cd "$(dirname "$0")"

fail() {
	echo "interop: $*" >&2
	exit 1
}

[[ $(uname -s) == Linux ]] || fail "needs Linux: it creates network namespaces"
[[ $(id -u) == 0 ]] || fail "needs root: it creates network namespaces"
for tool in go node npm; do
	command -v "$tool" >/dev/null || fail "$tool is missing: install it first"
done

missing=()
command -v ip >/dev/null || missing+=(iproute2)
command -v nft >/dev/null || missing+=(nftables)
/usr/bin/python3 -c 'import zmq' 2>/dev/null || missing+=(python3-zmq)
command -v cc >/dev/null || missing+=(gcc libc6-dev)
[[ -e /usr/include/czmq.h ]] || missing+=(libczmq-dev)
if ((${#missing[@]})); then
	command -v apt-get >/dev/null || fail "missing: ${missing[*]}"
	export DEBIAN_FRONTEND=noninteractive
	apt-get update -qq
	apt-get -o DPkg::Lock::Timeout=600 install -y -qq "${missing[@]}" >/dev/null
fi
if [[ ! zyrejs/node_modules/.package-lock.json -nt zyrejs/package-lock.json ]]; then
	npm ci --prefix zyrejs --no-progress --loglevel=error
fi

# Download modules and build the tests while there is a network. The tests build programs that need further modules.
go mod download
go test -tags interop "$@" -json=false -run '^$' -bench '^$' . >/dev/null

ours=zyre-interop-$$
theirs=$ours-peers
clean() {
	ip netns del "$ours" 2>/dev/null || true
	ip netns del "$theirs" 2>/dev/null || true
}
trap clean EXIT
ip netns add "$ours"
ip netns add "$theirs"
ip -n "$ours" link add zyre0 type veth peer name zyre0 netns "$theirs"
ip -n "$ours" addr add 10.99.0.1/24 brd + dev zyre0
ip -n "$theirs" addr add 10.99.0.2/24 brd + dev zyre0
for ns in "$ours" "$theirs"; do
	ip -n "$ns" link set lo up
	ip -n "$ns" link set zyre0 up
done
for ns in "$ours" "$theirs"; do # the link takes a moment to come up
	for ((try = 0; ; try++)); do
		[[ $(ip -n "$ns" -br link show zyre0) == *" UP "* ]] && break
		((try < 100)) || fail "the link between the namespaces does not come up"
		sleep 0.05
	done
done

export ZYRE_INTEROP_PEERS=$theirs
# The parallel tests mostly wait.
ip netns exec "$ours" go test -tags interop -count=1 -parallel 9 -timeout 25m -v "$@" .
