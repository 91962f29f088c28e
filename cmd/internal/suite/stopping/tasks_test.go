//go:build long

package stopping

import "strings"

// Parts of scripts.
const (
	keeper       = "exec zyre map keep m"
	newEntry     = "await zyre map set m key value"
	hasOutput    = "test -s stdout"
	endArrived   = "grep END sink"
	echoServer   = `exec zyre serve job --workspace work -- sh -c 'touch "$HOME/begun"; echo hello; sleep 1; cat'`
	firstArrived = "test -e in/first"
	hasBegun     = "test -e begun"
	hasTempDir   = `test -n "$(ls tmp)"`
	newMember    = newRoster + "zyre roster add guest --out guest --wait 1ms"
	newKeyring   = "zyre keygen alice && zyre keyring allow ring alice"
	newTrace     = "zyre tester sim --nodes 2 --duration 2s --seed 1 --trace sim.trace"
	newLetter    = "zyre post @job text --wait 1ms --box box.db --json >posted"
	letterKey    = `$(sed -n 's/.*"LETTER".*"key":"\([^"]*\)".*/\1/p' posted)`

	// newLog stores more than fits into a pipe.
	newLog = `zyre log collect --name alice --db log.db >/dev/null &
awk 'BEGIN { for (i = 1; i <= 400; i++) print "line", i; print "END" }' | zyre log write --name bob --wait 60s -
kill $! && wait $!`

	testPlan = `printf 'duration: 1s\nmesh: {port: %s}\nnodes: [{name: n, count: 2}]\n' $OTHER_MESH >plan.yaml`
	// appUnderTest notices if another copy runs in its directory.
	appUnderTest = `sh -c 'mkdir mine || touch shared; trap "rmdir mine; exit" TERM; touch begun; while echo up; do sleep 0.3; done'`
	hasSandbox   = "zyre tester app --hosts 1 --faults none --duration 1s --settle 1s -- sleep 60"
)

var tasks = []row{
	{name: "whisper", args: "whisper bob - --wait 60s", peers: []string{listener}, input: true, done: endArrived},
	{name: "shout", args: "shout CHAT - --wait 60s", peers: []string{listener}, input: true, done: endArrived},
	{name: "pub", args: "pub t - --wait 60s", peers: []string{"exec zyre sub t >sink"}, input: true, done: endArrived},
	{name: "pub --lines", args: "pub t --lines --wait 60s", peers: []string{"exec zyre sub t >sink"}, input: true, begun: "grep START sink", done: "grep START sink"},
	{
		name: "post", args: "post @job - --wait 60s", peers: []string{"exec zyre inbox --service job --box box.db >sink"},
		input: true, done: endArrived + " || zyre letters ls | grep job", twice: harmless,
	},
	{name: "call", args: "call job - --wait 60s", peers: []string{echoServer}, input: true, product: true, done: "grep END stdout"},
	{
		name: "call --each", args: "call job --each --wait 60s --with src --joblog jobs.tsv --junit jobs.xml --junit-from '*.xml'",
		peers: []string{echoServer}, input: true, product: true, begun: hasBegun, done: "grep END stdout && grep END jobs.xml",
		relays: true, twice: refused, once: `[ "$(grep -c END jobs.tsv)" = 1 ]`,
	},
	{name: "services", args: "services --wait 1s", peers: []string{echoServer}, prepare: "zyre call job x --wait 60s", product: true, done: hasOutput},
	{name: "peers", args: "peers --wait 1s --json", peers: []string{listener}, product: true, done: hasOutput},
	{name: "doctor", args: "doctor --wait 1s", product: true, done: hasOutput},
	{
		name: "gossip show", args: "gossip show --wait 1s tcp://" + server, product: true, done: "grep tcp:// stdout",
		peers:   []string{"exec zyre " + gossipHub, listener + viaHub},
		prepare: "await sh -c 'zyre gossip show --wait 300ms tcp://" + server + " | grep tcp://'",
	},

	{
		name: "publish", args: "publish src/first --wait 60s", begun: hasBegun, done: "test -s sink", twice: harmless,
		peers: []string{`exec zyre receive in -- sh -c 'touch "$HOME/begun"; sleep 1; cat >>"$HOME/sink"'`},
	},
	{
		name: "inventory", args: "inventory --wait 1s --json", peers: []string{"exec zyre receive in"},
		prepare: "await zyre inventory --wait 1s", product: true, done: hasOutput,
	},
	{name: "map set", args: "map set m key -", peers: []string{keeper}, prepare: newEntry, input: true, done: "zyre map get m key | grep END"},
	{name: "map get", args: "map get m key", peers: []string{keeper}, prepare: newEntry, product: true, done: "grep value stdout"},
	{name: "map ls", args: "map ls m", peers: []string{keeper}, prepare: newEntry, product: true, done: "grep value stdout"},
	{name: "map del", args: "map del m key", peers: []string{keeper}, prepare: newEntry, done: "zyre map ls m >left && ! grep value left"},
	{
		name: "log write", args: "log write - --wait 60s --require-store=false", peers: []string{"exec zyre log tail >sink"}, prepare: "await grep collects sink",
		input: true, begun: "grep START sink", done: "grep START sink",
	},

	// An interruption must not hide that these jobs are incomplete.
	{
		name: "log write FILE", args: "log write - --wait 60s --require-store=false <lines", peers: []string{"exec zyre log tail >sink"},
		prepare: "yes line | head -n 2000000 >lines; echo END >>lines", costly: true, begun: "grep -q line sink", done: endArrived,
	},
	{
		name: "call --all", args: "call job x --all --wait 60s", endless: true, begun: hasBegun, done: "false",
		peers: []string{"exec zyre serve job -- sh -c 'touch begun; exec sleep 300'"},
	},
	{name: "track --for", args: "track src in --for 1h", prepare: `touch "$(printf 'src/bad\nname')"`, endless: true, begun: firstArrived, done: "false"},
	{name: "receive --count", args: "receive in --count 2", peers: []string{"exec zyre publish src/first --stay"}, endless: true, begun: firstArrived, done: "false"},
	{name: "filemq client --for", args: fileClient + " --for 1h", endless: true, begun: "test -d in", done: "false"},
	{name: "filemq client --idle", args: fileClient + " --idle 1h", endless: true, begun: "test -d in", done: "false"},

	{name: "roster list", args: "roster list --wait 1s", prepare: newRoster, product: true, done: "grep owner stdout"},
	{name: "roster add", args: "roster add guest --out guest --wait 500ms", prepare: newRoster, done: "test -s guest/roster", twice: refused},
	{name: "roster remove", args: "roster remove guest --wait 500ms", prepare: newMember, done: "zyre roster list --wait 1ms >left && ! grep guest left"},
	{name: "roster roles", args: "roster roles guest admin --wait 500ms", prepare: newMember, done: "zyre roster list --wait 1ms | grep admin"},
	{
		name: "roster join", args: "roster join --roster joined $(cat code)", done: "test -s joined/roster",
		peers:   []string{newRoster + "exec zyre roster invite guest --json >invited"},
		prepare: `await grep INVITE invited; sed -n 's/.*"code":"\([^"]*\)".*/\1/p' invited >code`,
	},

	{name: "tester app", args: "tester app --hosts 1 --faults none --duration 10m -- sleep 900", needs: hasSandbox, costly: true, begun: hasTempDir, done: "false"},
	{
		name: "tester app --dir", args: `tester app --hosts 1 --faults none --duration 2s --check 'touch checked' --dir run -- ` + appUnderTest,
		needs: hasSandbox, product: true, begun: "test -e run/host-1/begun", done: "test -e run/checked",
		twice: refused, once: "! test -e run/host-1/shared",
	},
	{name: "tester swarm", args: "tester swarm --nodes 2 --duration 2s", product: true, done: "! grep -i interrupt stdout"},
	{name: "tester mutate", args: "tester mutate --nodes 2 --duration 10m", costly: true, done: "grep -i interrupt stdout"},
	{name: "tester sim", args: "tester sim --nodes 2 --duration 2s --seed 1", brief: true, product: true, done: hasOutput},
	{
		name: "tester run", args: "tester run plan.yaml --wait 60s", prepare: testPlan, peers: []string{"exec zyre tester agent"},
		product: true, done: "! grep -i interrupt stdout",
	},
	{name: "demo", args: "demo --pace 10m", costly: true, done: "false"},

	// None of these benchmarks can finish before it is interrupted.
	{name: "bench all", args: "bench all", costly: true, done: "false"},
	{name: "bench floor", args: "bench floor rtt 10000000 64", costly: true, done: "false"},
	{name: "bench load", args: "bench load 3 600 --rate 10", costly: true, done: "false"},
	{name: "bench storm", args: "bench storm 10 600", costly: true, done: "false"},
	{name: "bench fan", args: "bench fan 2 10000000 64", costly: true, done: "false"},
	{name: "bench mesh", args: "bench mesh 4 600 --processes 2", costly: true, done: "false"},
	{name: "bench sink", args: "bench sink 1000", costly: true, done: "false"},
	{name: "bench flood", args: "bench flood 1000 64", costly: true, done: "false"},
	{name: "bench rtt", args: "bench rtt 1000 64", costly: true, done: "false"},
	{name: "bench files", args: "bench files 2 1000000", costly: true, begun: hasTempDir, done: hasOutput},
}

// briefTasks returns the commands that exit at once.
func briefTasks() []row {
	rows := []row{
		{name: "letters ls", args: "letters ls --box box.db", prepare: newLetter, product: true, done: "grep job stdout"},
		{name: "letters cancel", args: "letters cancel --box box.db " + letterKey, prepare: newLetter, done: "zyre letters ls --all --box box.db | grep -i cancel"},
		{name: "lease show", args: "lease show l", prepare: "printf '7 7 %032d' 1 >l.lease", product: true, done: "grep 'epoch 7' stdout"},
		{name: "log export", args: "log export --db log.db", prepare: newLog, product: true, done: "grep END stdout"},
		{name: "log query", args: "log query --db log.db", prepare: newLog, product: true, done: "grep END stdout"},
		{name: "log stats", args: "log stats --db log.db", prepare: newLog, product: true, done: hasOutput},
		{name: "log trace", args: "log trace alice bob --db log.db", prepare: newLog, product: true, done: hasOutput},
		{name: "log rotate", args: "log rotate --db log.db old.db", prepare: newLog, done: "test -s old.db", twice: refused},
		{name: "roster init", args: "roster init owner", done: "zyre roster list --wait 1ms | grep owner", twice: refused},
		{name: "roster rules", args: "roster rules --json", prepare: newRoster, product: true, done: hasOutput},
		{name: "roster leave", args: "roster leave --roster guest", prepare: newMember, done: "! test -e guest/roster"},
		{name: "keygen", args: "keygen alice", done: "test -s alice_secret", twice: refused},
		{name: "keygen --passphrase", args: "keygen --passphrase", product: true, done: hasOutput},
		{name: "keyring list", args: "keyring list ring", prepare: newKeyring, product: true, done: "grep alice stdout"},
		{name: "keyring allow", args: "keyring allow ring alice", prepare: "zyre keygen alice", done: "zyre keyring list ring | grep alice"},
		{name: "keyring revoke", args: "keyring revoke ring alice", prepare: newKeyring, done: "! zyre keyring list ring | grep alice"},
		{name: "tester show", args: "tester show sim.trace --kind ENTER", prepare: newTrace, product: true, done: hasOutput},
		{name: "man", args: "man pages", done: "test -s pages/zyre.1"},
	}
	// The scenarios of tester cluster need root, so its own tests interrupt them.
	const printers = "version, help, flags, tester cluster --list, lease, letters, log, map, roster, " +
		"completion, completion bash, completion fish, completion powershell, completion zsh"
	for args := range strings.SplitSeq(printers, ", ") {
		rows = append(rows, row{name: args, args: args, product: true, done: hasOutput})
	}
	rows = append(rows, row{name: "no command", product: true, done: hasOutput})
	for i := range rows {
		rows[i].brief = true
	}
	// These need a subcommand, are help topics, or work only if another command has started them.
	const refusals = "bench, filemq, gossip, keyring, tester, farm, rollout, tester inject 1s kill host-1"
	for args := range strings.SplitSeq(refusals, ", ") {
		rows = append(rows, row{name: args, args: args, fails: true})
	}
	return rows
}

var childProcesses = []row{
	{name: "bench floor-peer", args: "bench floor-peer", partOf: "bench floor"},
	{name: "bench load-peers", args: "bench load-peers", partOf: "bench load"},
	{name: "bench storm-sink", args: "bench storm-sink", partOf: "bench storm"},
	{name: "bench mesh-part", args: "bench mesh-part", partOf: "bench mesh"},
	{name: "tester house", args: "tester house", partOf: "tester swarm"},
}
