#!/usr/bin/env bash
# Has a released program write every format of docs/reference/stored-data.md except the PostgreSQL log,
# and packs the files. The directory "output" in the archive has what the commands printed.
# Needs root on Linux, iproute2, nftables, curl, loop devices and mkfs.ext4. All traffic stays in a new network namespace.
# PROGRAM-peer and PROGRAM-install-firmware must be next to the program: see "Releases" in interop/README.md.
#   cmd/zyre/testdata/stored/write.sh PROGRAM ARCHIVE
set -euo pipefail
if [[ -z ${IS_ISOLATED:-} ]]; then
	exec env -i IS_ISOLATED=1 PATH="$PATH" unshare --net --mount "$0" "$(realpath "${1:?no program}")" "$(realpath "${2:?no archive}")"
fi
program=$1
archive=$2
ip link set lo up
echo 61500 65000 >/proc/sys/net/ipv4/ip_local_port_range # a chat stores its port, so use one that is rarely taken
dir=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
cd "$dir"
mkdir output
export HOME=$dir ZYRE_INTERFACE=lo

# become ARGUMENT… replaces this shell with a command, and adds --json to its flags.
become() {
	local flags=()
	while (($#)) && [[ $1 != -- ]]; do
		flags+=("$1")
		shift
	done
	exec "$program" "${flags[@]}" --json "$@"
}

# run NAME ARGUMENT… runs a command, and keeps its output.
run() { (become "${@:2}") >"output/$1"; }

# start NAME ARGUMENT… starts a command, and waits until it is ready.
declare -A pids=()
start() {
	become "${@:2}" >"output/$1" <&0 &
	pids[$1]=$!
	await "output/$1" READY
}

stop() {
	local name
	for name; do
		kill "${pids[$name]}"
		wait "${pids[$name]}" || true
	done
}

# await PATH TEXT waits until a file, or any file in a directory, contains a text.
await() {
	for _ in {1..600}; do
		! grep -qrs "$2" "$1" || return 0
		sleep 0.1
	done
	echo "$1 does not contain $2" >&2
	exit 1
}

write_keys() {
	local name
	for name in ann bob; do
		run "key-$name" keygen "$name" --name "$name"
		"$program" keyring allow keyring "$name" >/dev/null
	done
	start ann listen --name ann --id-file ann.id --cert ann --allow keyring --known known
	start bob listen --name bob --id-file bob.id --cert bob --allow keyring
	await known bob
	stop ann bob
}

write_roster() {
	run roster roster init office --roster office
	run roster-add roster add gw --role gateway --out gw --roster office
	echo 'gateway call reboot' >rules.txt
	run roster-rules roster rules rules.txt --roster office
	start gateway listen --roster gw --listen 41000
	start office listen --roster office
	await office/.addresses 41000
	stop gateway office
	run rules roster rules --roster office
}

write_log() {
	start collector log collect --db mesh.db
	start reporter listen --name reporter
	start visitor listen --name visitor --group lobby
	until run log log query --db mesh.db --event JOIN --group lobby && grep -q reporter output/log; do
		sleep 0.1
	done
	stop visitor reporter collector
	run log log query --db mesh.db
}

# The collector commits the first line, and is killed while the others are only in its spool.
write_spool() {
	mkdir spool
	mkfifo lines.in
	exec 3<>lines.in
	start spool-collector log collect --db spool/mesh.db
	become log write - --name pump <lines.in >/dev/null 3>&- &
	pids[spool-writer]=$!
	echo 'pump started' >&3
	await spool/mesh.db-wal 'pump started'
	printf '%s\n' 'valve opened' 'valve closed' >&3
	await spool/mesh.db-spool 'valve closed'
	kill -KILL "${pids[spool-collector]}" "${pids[spool-writer]}"
	wait "${pids[spool-collector]}" "${pids[spool-writer]}" 2>/dev/null || true
	exec 3>&-
	grep -q 'valve closed' spool/mesh.db-spool
	cp -a spool replayed
	run spool log query --db replayed/mesh.db
	rm -r replayed lines.in
}

# The collector creates the token of its page, and gets enough lines to compress some of them into sealed blocks.
write_page() {
	mkdir page
	start page-collector log collect --db page/mesh.db --http 127.0.0.1:0
	seq -f 'level=warn msg="pump stalled" turn=t%01000g' 700 | run page-writer log write --parse --name pump -
	stop page-collector
	run page log query --db page/mesh.db
}

write_map() {
	start keeper map keep lobby --file lobby.map
	run map map set lobby color blue
	run map map set lobby größe 42
	run map map set lobby deleted soon
	run map map del lobby deleted
	stop keeper
}

write_letters() {
	start printer inbox --service print --box printer.db
	run letter-done post @print 'page one' --box sender.db --wait 1m
	stop printer
	run letter-waiting post @print 'page two and three' --box sender.db --wait 1ms
	run letters letters ls --all --box sender.db
}

write_lease() {
	local name voters=()
	for name in a b c; do
		start "voter-$name" lease vote backup --file "$name.lease"
		voters+=(--voter "$(cat "$name.lease.id")")
	done
	for _ in 1 2 3; do
		run lease lease hold backup "${voters[@]}" -- true
	done
	stop voter-a voter-b voter-c
}

# Two terms increment the key "count" of a record. No command updates one, so the holder is the test peer.
write_record() {
	local name port=41010 ids=() peers=()
	mkdir record
	for name in a b c; do
		start "record-voter-$name" lease vote job --file "record/$name.lease" --listen $((++port))
		ids+=("$(cat "record/$name.lease.id")")
		peers+=("tcp://127.0.0.1:$port")
	done
	for _ in 1 2; do
		(IFS=, && "$program-peer" -role holder -voters "${ids[*]}" -peer "${peers[*]}") >output/record-holder
	done
	stop record-voter-{a,b,c}
	for name in a b c; do
		run "record-$name" lease show job --record --file "record/$name.lease"
	done
}

# A board in slot A has flashed the firmware, and is about to reboot.
write_firmware() (
	mkdir board
	cd board
	sed 's|/etc/default/install-firmware|./functions|g' "$program-install-firmware" >script
	printf '%s\n' 'slot() { echo A; }' 'is_running() { false; }' 'flash() { true; }' 'commit() { true; }' 'restart() { exit; }' >functions
	echo firmware >fw.bin
	ZYRE_ATTEMPT=1 ZYRE_FILE=fw.bin ZYRE_FILE_SHA256=$(sha256sum <fw.bin | cut -d' ' -f1) sh script
	rm script functions
)

# The device installs v1, and fails to install v2.
write_rollout() {
	"$program" keygen --passphrase secret >/dev/null
	mkdir firmware
	echo v1 >firmware/fw
	start device receive inbox --name lamp --secret-file secret -- grep -q v1
	start publisher publish firmware/fw --stay --expect lamp --name desk --secret-file secret
	await output/publisher CONFIRMED
	echo v2 >firmware/fw
	await output/publisher FAILED
	stop publisher device
}

# The first bulb fails, which stops the roll-out before the turn of the second.
write_batches() {
	local -x XDG_CONFIG_HOME=$dir/batches/config
	mkdir batches
	echo bad >batches/fw
	start bulb-1 receive batches/bulb-1 --name bulb-1 -- false
	start batches publish batches/fw --stay --batch 1 --expect bulb-1,bulb-2
	await output/batches FAILED
	await "$XDG_CONFIG_HOME/zyre/rollouts-1" stopped
	stop batches bulb-1
}

# One of two lamps joins with a fleet code. It installs version 1.1, and fails to install 1.2, which stops that
# roll-out. A recorder then sees it go offline.
write_fleet() {
	local -x XDG_CONFIG_HOME=$dir/fleet/config
	mkdir fleet
	run fleet roster init depot --roster fleet/depot
	become roster invite lamp --count 2 --for 48h --role sensor --roster fleet/depot >output/invitation &
	pids[invitation]=$!
	await output/invitation INVITE
	run fleet-join roster join "$(grep -o '"code":"[^"]*' output/invitation | cut -d'"' -f4)" --serial A17 --roster fleet/lamp
	await output/invitation lamp-A17
	stop invitation

	start recorder inventory --keep fleet/record.jsonl --roster fleet/depot
	start fleet-lamp receive fleet/inbox --roster fleet/lamp -- grep -q v1
	echo v1 >fleet/fw
	run fleet-installed publish fleet/fw --label 1.1 --role sensor --wait 1m --roster fleet/depot
	echo v2 >fleet/fw
	start fleet-failed publish fleet/fw --label 1.2 --role sensor --stay --batch 1 --roster fleet/depot
	await output/fleet-failed FAILED
	await "$XDG_CONFIG_HOME/zyre/rollouts-1" stopped
	await fleet/record.jsonl failed
	run inventory inventory --roster fleet/depot
	stop fleet-failed fleet-lamp
	run inventory-all inventory --all --roster fleet/depot
	stop recorder
}

# A meter uses up an invitation. It reports its running version, and refuses an update that is too large.
write_meter() {
	local -x XDG_CONFIG_HOME=$dir/meter/config
	mkdir meter
	run meter roster init depot --roster meter/depot
	become roster invite meter --count 1 --roster meter/depot >output/meter-invitation &
	await output/meter-invitation INVITE
	run meter-join roster join "$(grep -o '"code":"[^"]*' output/meter-invitation | cut -d'"' -f4)" --serial M1 --roster meter/device
	wait $!

	echo factory-7 >meter/version
	start meter-recorder inventory --keep meter/record.jsonl --roster meter/depot
	start meter-device receive meter/inbox --max-file 100 --version-file meter/version --roster meter/device -- true
	seq 100 >meter/fw
	run meter-refused publish meter/fw --label 8 --expect meter-M1 --wait 1m --roster meter/depot || true
	await meter/record.jsonl refused
	run meter-inventory inventory --roster meter/depot
	stop meter-device
	run meter-inventory-all inventory --all --roster meter/depot
	stop meter-recorder
}

write_track() {
	mkdir photos
	echo first | tee photos/same >photos/edited
	start track track photos mirror
	await output/track 'DELIVERED.*same'
	await output/track 'DELIVERED.*edited'
	stop track
}

# The source contains a mounted disk, and two directories. In the copy, track creates one, and the user the other.
write_mounts() {
	mkdir -p media/source/{disk,created,own} media/copy/own
	mount -t tmpfs none media/source/disk
	echo first | tee media/source/{disk,created}/file >media/source/own/file
	run track-media track media/source media/copy --for 3s
	umount media/source/disk
}

# A whole tree, with a hidden file and links, is copied by track and by publish.
write_tree() {
	local -x XDG_CONFIG_HOME=$dir/tree/config
	mkdir -p tree/app
	echo first | tee tree/app/.env >tree/app/plain
	ln -s plain tree/app/kept
	ln -s plain tree/app/moved
	start tree-receiver receive tree/inbox --archive --name nas
	run tree-publisher publish tree/app --archive --expect nas --name desk --wait 1m
	stop tree-receiver
	run tree-track track tree/app tree/copy --archive --once
}

# Both kinds of mirror mark their copies. The publisher also caches the digests, under the attributes that stat prints.
write_mirrors() {
	local -x XDG_CONFIG_HOME=$dir/mirrors/config XDG_CACHE_HOME=$dir/mirrors/cache
	local name
	mkdir -p mirrors/site
	for name in kept deleted; do
		echo "$name" >"mirrors/site/$name"
	done
	touch -d '1 hour ago' mirrors/site/*
	sleep 3 # the digest of a file that has just changed is not cached
	run key-mirror keygen mirrors/key
	start mirror-receiver receive mirrors/inbox --archive --name nas --secret-file secret
	run mirror-publisher publish mirrors/site --mirror --expect nas --cert mirrors/key --secret-file secret --wait 1m
	stop mirror-receiver
	await "$XDG_CACHE_HOME/zyre/digests-1" kept
	stat -c '%n %s %.9Y %.9Z %i' "$dir"/mirrors/site/* >output/mirror-stat
	run mirror-track track mirrors/site mirrors/copy --mirror --once
}

# A mirror adopts a tree that cp has made. The copy has a file of its own, and one with a second name.
write_adoption() {
	local -x XDG_CONFIG_HOME=$dir/adoption/config XDG_CACHE_HOME=$dir/adoption/cache
	local name
	mkdir -p adoption/{data,inbox}
	for name in deleted kept linked; do
		echo "$name" >"adoption/data/$name"
	done
	cp -a adoption/data adoption/inbox/
	echo own >adoption/inbox/data/own
	ln adoption/inbox/data/linked adoption/snapshot
	run key-adoption keygen adoption/key
	start adoption-receiver receive adoption/inbox --archive --adopt data --name nas --secret-file secret
	run adoption-publisher publish adoption/data --mirror --expect nas --cert adoption/key --secret-file secret --wait 1m
	stop adoption-receiver
}

# A valve installs version 2 over version 1, and reports that it runs it.
write_trail() {
	local -x XDG_CONFIG_HOME=$dir/trail/config
	mkdir trail
	run trail roster init depot --roster trail/depot
	run trail-add roster add valve --out trail/device --roster trail/depot
	echo 1 >trail/version
	echo 2 >trail/fw
	start trail-device receive trail/inbox --version-file trail/version --roster trail/device -- sh -c 'cat >trail/version'
	run trail-publisher publish trail/fw --expect valve --wait 1m --roster trail/depot
	run trail-inventory inventory --roster trail/depot
	stop trail-device
}

write_filemq() {
	mkdir -p filemq/source
	echo first >filemq/source/copied
	become filemq server --publish filemq/source:/ --bind tcp://127.0.0.1:41001 >output/filemq-server &
	pids[filemq-server]=$!
	run filemq-client filemq client --connect tcp://127.0.0.1:41001 --subscribe / --inbox filemq/copy --idle 3s
	stop filemq-server
}

# Job 3 fails.
write_farm() {
	mkdir src
	echo source >src/file
	start worker serve build --workspace jobs -- sh -c 'cat >out; ! grep -q three out'
	printf 'one\ntwo\nthree\n' | run farm call build --each --with src --return out --joblog jobs.tsv --wait 1m || true
	stop worker
	rm -r jobs
}

# Ann writes to the room, gets a file, and whispers to Bob after he has left.
write_chat() {
	mkfifo ann.in bob.in
	exec 3<>ann.in 4<>bob.in
	start chat-ann chat --name ann --state chat --inbox chat-inbox --open --web 127.0.0.1:0 <ann.in
	start chat-bob chat --name bob --state chat-bob <bob.in
	await output/chat-ann ENTER
	echo draft >plan.txt
	echo minutes >notes.txt
	printf 'hello\n/file plan.txt\n' >&3
	await output/chat-bob hello
	printf 'good morning\n/file notes.txt\n' >&4
	await output/chat-ann DELIVERED
	stop chat-bob
	await output/chat-ann EXIT
	echo '/w bob psst' >&3
	await chat/open/history.jsonl psst
	stop chat-ann
	exec 3>&- 4>&-
	rm ann.in bob.in
	run whispers letters ls --all --box chat/open/letters.db
}

# Dave keeps messages for 90 days, so his message, attachment and note are also in the archive.
write_archive() {
	mkfifo dave.in
	exec 3<>dave.in
	start chat-dave chat --name dave --state chat-dave --keep 90d --wait 1ms <dave.in
	echo agenda >agenda.txt
	printf 'for the record\n/file agenda.txt\n/note buy milk\n' >&3
	await chat-dave/open/history.jsonl agenda.txt
	await chat-dave/open/history.jsonl 'buy milk'
	stop chat-dave
	exec 3>&-
	rm dave.in agenda.txt
}

# Erin's chat has not started since she chose its name and rooms.
write_login() {
	XDG_CONFIG_HOME=$dir/login "$program" chat --autostart on --cluster plant --name erin --group ops --group lunch
}

# ask_window NAME REQUEST does what only the window of a chat can. It sends the request in a WebSocket frame with a
# mask of zeros, and leaves the socket open as descriptor 4.
ask_window() {
	local url host key request=$2
	url=$(grep -o 'http://[^"]*' "output/$1")
	host=$(cut -d/ -f3 <<<"$url")
	key=$(curl -fsS -H "Origin: http://$host" -d "{\"code\":\"${url#*open=}\"}" "http://$host/api/window" | cut -d'"' -f4)
	exec 4<>"/dev/tcp/${host/://}"
	printf '%s\r\n' "GET /api/socket?auth=$key HTTP/1.1" "Host: $host" "Origin: http://$host" 'Connection: Upgrade' \
		'Upgrade: websocket' 'Sec-WebSocket-Version: 13' "Sec-WebSocket-Key: $(head -c 16 /dev/zero | base64)" '' >&4
	read -r _ <&4
	printf "\\x81\\x$(printf %x $((0x80 + ${#request})))\\0\\0\\0\\0%s" "$request" >&4
}

# Carol's encrypted chat starts at login, and notifies her of all messages in its room.
write_settings() {
	echo "$dir" >output/home # the settings contain absolute paths
	"$program" chat --autostart on --secret-file secret
	mkfifo carol.in
	exec 3<>carol.in
	start chat-carol chat --name carol --open --secret-file secret <carol.in
	await output/chat-carol WINDOW
	ask_window chat-carol '{"id":1,"do":"notify","conversation":"#CHAT","text":"all"}'
	await "$(echo .config/zyre/chat/*/)notify.json" all
	exec 4>&-
	stop chat-carol
	exec 3>&-
	rm carol.in
}

# Fay writes a note in an open chat, and then enters two passphrases in her window. The note moves with her.
write_passphrases() {
	local -x XDG_CONFIG_HOME=$dir/fay
	local word
	echo '/note call home' | run chat-fay-open chat --name fay --state fay/chat --wait 1ms
	for word in first second; do
		start "chat-fay-$word" chat --state fay/chat --open </dev/null
		await "output/chat-fay-$word" WINDOW
		ask_window "chat-fay-$word" '{"id":1,"do":"enterPassphrase","confirmed":true,"text":"the '$word' passphrase of this sample"}'
		await fay/chat/window.secret "$word"
		exec 4>&-
		stop "chat-fay-$word"
	done
	start chat-fay chat --state fay/chat --open </dev/null
	await output/chat-fay WINDOW
	stop chat-fay
}

# Gus has met nobody, so only mesh.json connects his state to his keyring.
write_keyring_chat() {
	mkdir gus
	run key-gus keygen gus/key --name gus
	cp keyring gus/keyring
	echo '/note water the plants' | run chat-gus chat --name gus --state gus/chat --cert gus/key --allow gus/keyring --wait 1ms
}

write_testers() {
	run sim tester sim --seed 1 --nodes 2 --duration 1s --trace sim.trace
	"$program" tester show sim.trace --json | wc -l >output/trace-lines
	run plan tester app --seed 1 --duration 10s --faults all,delay --dir app -- sleep 600
	mv app/faults.plan .
	rm -r app
	printf '%s\n' 'inject off' '1s 1s reset host-1' '1s 2s restart host-2' '1s 2s power host-3' >input.plan
	run plan-2 tester app --plan input.plan --dir app -- sleep 600
	mv app/faults.plan version-2.plan
	rm -r app input.plan
}

# The plan names the workload's host. The program changes one file and creates another, which the write log records.
# The times are whole seconds, so that a copy has the same ones on any file system.
write_repeat() {
	local -x XDG_CACHE_HOME=$dir/repeat/.cache
	mkdir -p repeat/app/host-1
	echo old | tee repeat/app/host-1/data >repeat/app/host-1/app.conf
	touch -d "@$((EPOCHSECONDS - 60))" repeat/app/host-1/*
	printf '%s\n' 'hosts 1' '1s 2s split workload | host-1' '2s 3s loss workload 50%' >input.plan
	run plan-3 tester app --plan input.plan --dir repeat/app --workload 'sleep 600' -- \
		sh -c "echo written | tee data >result && touch -d @$EPOCHSECONDS data result && exec sleep 600"
	cp repeat/app/faults.plan version-3.plan
	rm input.plan
}

for part in keys roster log spool page map letters lease record firmware rollout batches fleet meter track mounts tree mirrors \
	adoption trail filemq farm chat archive login settings passphrases keyring_chat testers repeat; do
	echo "$part"
	"write_$part"
done
tar -c --sort=name --format=posix --owner=0 --group=0 --numeric-owner . | gzip -9n >"$archive"
