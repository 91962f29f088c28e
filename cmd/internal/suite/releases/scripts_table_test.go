//go:build long && linux

package releases

// A script is a few lines of bash, as a cron job or a pipeline has them. The helper functions are in
// testdata/run-script.sh. The script and its peers all run the same program.
type script struct {
	name      string
	hasNoNode bool   // it receives no beacons, so a silent node cannot affect it
	setup     string // starts the peers
	run       string // the script itself, whose output ends up in the file "stdout"
	delivered string // prints what has arrived
	want      string // the output of delivered with the current program, under all conditions
}

// "timeout 8" ends a command before its wait of 10 s for a silent node does.
var scripts = []script{{
	name:      "shout",
	setup:     `peer ann listen --group G`,
	run:       `echo alarm | zyre shout G - --json`,
	delivered: `lines alarm ann.out`,
	want:      "1",
}, {
	name:      "shout with timeout",
	setup:     `peer ann listen --group G`,
	run:       `timeout 8 zyre shout G alarm --json`,
	delivered: `lines alarm ann.out`,
	want:      "1",
}, {
	name:      "shout to nobody",
	setup:     `peer ann listen --group OTHER`,
	run:       `zyre shout G alarm --wait 1s --json`,
	delivered: `lines alarm ann.out`,
	want:      "0",
}, {
	name:      "whisper loop",
	setup:     `peer ann listen; peer bob listen`,
	run:       `for n in 1 2; do timeout 8 zyre whisper ann door-$n --json || exit; done`,
	delivered: `grep -o 'door-.' ann.out bob.out | xargs`,
	want:      "ann.out:door-1 ann.out:door-2",
}, {
	name:      "pub with timeout",
	setup:     `peer ann sub 'home/#' --json`,
	run:       `timeout --preserve-status 8 zyre pub home/mode away --json`,
	delivered: `lines away ann.out`,
	want:      "1",
}, {
	name:      "sub",
	setup:     `peer ann pub home/mode away --stay --json`,
	run:       `zyre sub 'home/#' --count 1 --json`,
	delivered: `lines away stdout`,
	want:      "1",
}, {
	name:      "peers",
	setup:     `peer ann listen`,
	run:       `zyre peers --json`,
	delivered: `lines '"name":"ann"' stdout`,
	want:      "1",
}, {
	name:      "call as a filter",
	setup:     `peer ann serve reverse -- tac`,
	run:       `seq 200000 | zyre call reverse - --raw`,
	delivered: `seq 200000 | tac | cmp - stdout && echo identical`,
	want:      "identical",
}, {
	name:      "call all with timeout",
	setup:     `peer ann serve status -- echo healthy`,
	run:       `timeout --preserve-status 8 zyre call status --all --json`,
	delivered: `lines healthy stdout`,
	want:      "1",
}, {
	name:  "call all to a service that restarts",
	setup: `peer pump serve restart -- sh -c 'echo restart >>ran'; pump=$!`,
	run: `zyre call restart --all --json | tee answers & call=$!
		await grep -q ANSWER answers; kill $pump
		peer pump2 serve restart -- sh -c 'echo restart >>ran'; stop_peer_after $call`,
	delivered: `lines restart ran`,
	want:      "1",
}, {
	name:  "pub before a subscriber starts",
	setup: `peer ann sub valve --json`,
	run: `zyre pub valve shut --json & pub=$!
		await grep -q shut ann.out
		peer bob sub valve --json; stop_peer_after $pub`,
	delivered: `lines shut ann.out bob.out`,
	want:      "1 0",
}, {
	name:      "jobs of which one fails",
	setup:     `peer ann serve build -- grep -v 3`,
	run:       `seq 5 | zyre call build --each --json`,
	delivered: `lines '"ANSWER"' stdout`,
	want:      "4",
}, {
	name:      "no jobs",
	setup:     `peer ann serve build -- cat`,
	run:       `zyre call build --each --json </dev/null`,
	delivered: `lines '"ANSWER"' stdout`,
	want:      "0",
}, {
	name:      "map",
	setup:     `peer ann map keep lobby`,
	run:       `zyre map set lobby color blue >/dev/null && zyre map get lobby color --json`,
	delivered: `lines blue stdout`,
	want:      "1",
}, {
	name:      "post",
	setup:     `peer ann inbox --service print --box ann.db`,
	run:       `zyre post @print invoice --box out.db --wait 1m --json`,
	delivered: `lines invoice ann.out`,
	want:      "1",
}, {
	name:      "log write with timeout",
	setup:     `peer ann log tail --json`,
	run:       `seq -f reading-%g 3000 | timeout --preserve-status 8 zyre log write - --json`,
	delivered: `all_or_some $(lines reading- ann.out) 3000`,
	want:      "all",
}, {
	name:      "log write to a collector",
	setup:     `peer ann log collect --db mesh.db`,
	run:       `timeout --preserve-status 8 zyre log write reading-1 --json`,
	delivered: `zyre log export --db mesh.db | lines reading-1`,
	want:      "1",
}, {
	name:      "export onto the log",
	hasNoNode: true,
	setup:     `peer ann log collect --db mesh.db; zyre log write reading-1; kill $!; wait`,
	run:       `zyre log export mesh.db --db mesh.db`,
	delivered: `zyre log export --db mesh.db | lines reading-1`,
	want:      "1",
}, {
	name:      "the log's page",
	hasNoNode: true,
	setup:     `peer ann log collect --db mesh.db --http ${SERVER#tcp://}; await http_status /metrics >/dev/null`,
	run:       `http_status /api/v1/entries /metrics`,
	delivered: `cat stdout`,
	want:      "401 200",
}, {
	name:      "chat with timeout",
	setup:     `peer ann chat --state ann --json`,
	run:       `seq -f build-%g 3 | timeout --preserve-status 8 zyre chat --name bot --json`,
	delivered: `grep -o 'build-.' ann.out | xargs`,
	want:      "build-1 build-2 build-3",
}, {
	name:  "pipe with timeout",
	setup: `peer ann listen --group G`,
	run: `echo '{"jsonrpc":"2.0","id":1,"method":"shout","params":{"group":"G","text":"alarm"}}' |
		timeout --preserve-status 8 zyre pipe`,
	delivered: `lines alarm ann.out`,
	want:      "1",
}, {
	name:  "pipe writes to a map that nobody keeps",
	setup: `peer ann listen`,
	run: `echo '{"jsonrpc":"2.0","id":1,"method":"map.set","params":{"map":"lobby","key":"color","text":"blue"}}' |
		zyre pipe | grep '"id":1'`,
	delivered: `lines '"result"' stdout`,
	want:      "1",
}, {
	name:      "publish with timeout",
	setup:     `make_files 5 src; peer ann receive dst`,
	run:       `timeout --preserve-status 8 zyre publish src --json`,
	delivered: `diff -r -x .filemq src dst/src && echo identical`,
	want:      "identical",
}, {
	name:      "publish under another name",
	setup:     `echo v2 >app.bin; peer ann receive dst`,
	run:       `timeout --preserve-status 8 zyre publish app.bin app.conf >/dev/null`,
	delivered: `find dst -name 'app.*' | wc -l`,
	want:      "0",
}, {
	name:      "publish a private file",
	setup:     `umask 022; echo secret >key; chmod 600 key; peer ann receive dst`,
	run:       `timeout --preserve-status 8 zyre publish key --json`,
	delivered: `stat -c %a dst/key`,
	want:      "600",
}, {
	name:      "publish a link that leads outside",
	setup:     `make_files 1 src; echo secret >key; ln -s ../key src/link; peer ann receive dst`,
	run:       `timeout --preserve-status 8 zyre publish src >/dev/null`,
	delivered: `cat dst/src/* | xargs`,
	want:      "1",
}, {
	name:      "publish to a receiver that fails",
	setup:     `echo v2 >fw; mkdir full; echo own >full/fw; peer ann receive dst; peer bob receive full`,
	run:       `zyre publish fw >/dev/null`,
	delivered: `cat dst/fw full/fw | xargs`,
	want:      "v2 own",
}, {
	name:      "roll-out",
	setup:     `echo v2 >fw; peer lamp receive dst -- tee -a "$PWD/installed"`,
	run:       `zyre publish fw --expect lamp --wait 1m --json`,
	delivered: `cat installed`,
	want:      "v2",
}, {
	name:      "move with track",
	hasNoNode: true,
	setup:     `make_files 5 src`,
	run:       `zyre track src dst --for 4s --json && rm -r src`,
	delivered: `cat dst/* | xargs`,
	want:      "1 2 3 4 5",
}, {
	name:      "follow track",
	hasNoNode: true,
	setup:     `make_files 300 $deep`,
	run:       `zyre track src dst --json & stop_mirror`,
	delivered: `all_or_some $(lines DELIVERED stdout) 301`,
	want:      "all",
}, {
	name:      "fetch with filemq",
	hasNoNode: true,
	setup:     `make_files 5 src; peer server filemq server --bind $SERVER --publish src:/`,
	run:       `zyre filemq client --connect $SERVER --subscribe / --inbox dst --idle 4s --json`,
	delivered: `cat dst/* | xargs`,
	want:      "1 2 3 4 5",
}, {
	name:      "fetch over a local file",
	hasNoNode: true,
	setup:     `make_files 1 src; mkdir dst; echo own >dst/aaa; peer server filemq server --bind $SERVER --publish src:/`,
	run:       `zyre filemq client --connect $SERVER --subscribe / --inbox dst --idle 4s >/dev/null`,
	delivered: `cat dst/* | xargs`,
	want:      "1 own",
}, {
	name:      "follow filemq",
	hasNoNode: true,
	setup:     `make_files 300 $deep; peer server filemq server --bind $SERVER --publish src:/`,
	run:       `zyre filemq client --connect $SERVER --subscribe / --inbox dst --json & stop_mirror`,
	delivered: `all_or_some $(lines DELIVERED stdout) 301`,
	want:      "all",
}}
