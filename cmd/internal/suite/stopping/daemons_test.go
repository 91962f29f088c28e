//go:build long

package stopping

// The ways to give a daemon work.
var (
	shouts   = &feeder{method: "shout", params: `"group":"CHAT","wait":60`, flush: true, batch: 300}
	messages = &feeder{method: "publish", params: `"topic":"t","wait":60`, flush: true, batch: 300}
	letters  = &feeder{method: "post", params: `"service":"job","wait":60`, batch: 10}
	calls    = &feeder{method: "call", params: `"service":"job","wait":60`, batch: 10}
	changes  = &feeder{method: "map.set", params: `"map":"m","key":"ITEM"`, batch: 50, unconfirmed: true}
	// whispers only show that the daemon's node responds.
	whispers = &feeder{method: "whisper", params: `"peer":"subject","wait":60`, flush: true, batch: 1, unconfirmed: true}

	logLines  = &feeder{script: "exec zyre log write --wait 60s -", batch: 300}
	tailLines = &feeder{script: "exec zyre log write --wait 60s --require-store=false -", batch: 300}
	entries   = &feeder{script: `read -r item rest; exec zyre map set m "$item" v`, batch: 1}
	files     = &feeder{script: `cd "$(mktemp -d "$TMPDIR/XXXXXX")"` + "\n" + writeFiles + "exec zyre publish --wait 60s item*", batch: 5, isPaced: true}
	newFiles  = &feeder{script: moveFiles, batch: 5, unconfirmed: true}
)

// moveFiles lets each file appear complete. Otherwise, a busy machine may also deliver its empty version.
const moveFiles = `while read -r item rest; do echo "$item" >"$item"; mv "$item" src; done`

const writeFiles = `while read -r item rest; do echo "$item" >"$item"; done` + "\n"

// probe returns a feeder whose script only shows that the daemon responds.
func probe(script string) *feeder { return &feeder{script: script, batch: 1, unconfirmed: true} }

var (
	onStdout = destination{stdout: true}
	inSink   = destination{path: "sink"}
	inInbox  = destination{path: "in"}
)

// Parts of command lines and scripts.
const (
	runHandler = ` -- sh "$HOME/handler"`
	server     = "127.0.0.1:$SERVER_PORT"
	fileServer = "filemq server --bind tcp://" + server + " --publish src:/ --quiet 50ms"
	fileClient = "filemq client --connect tcp://" + server + " --subscribe / --inbox in"
	natsHub    = "bridge --hub " + server
	gossipHub  = "gossip serve --bind tcp://" + server
	viaHub     = " --port -1 --gossip-connect tcp://" + server
	bridgeSite = "bridge --group CHAT --nats nats://" + server + " --site "
	listener   = "exec zyre listen --name bob --group CHAT >sink"
	newRoster  = "zyre roster init owner\n"

	broker = `printf 'user %s\nlistener %s 127.0.0.1\nallow_anonymous true\nmax_queued_messages 0\n' "$(id -un)" $SERVER_PORT >broker.conf
exec mosquitto -c broker.conf`
	brokerClient = `await mosquitto_pub -h 127.0.0.1 -p $SERVER_PORT -t probe -n
exec mosquitto_sub -h 127.0.0.1 -p $SERVER_PORT -q 1 -t t >sink`

	listVoters = `for n in 1 2 3; do
	await grep READY voter$n
	sed -n '1s/.*"peer":"\([0-9A-F]*\)".*/--voter \1/p' voter$n
done >voters`
	// leaseJob keeps creating a file, to show that it still runs. It does not use the obstructed streams.
	leaseJob = `sh -c 'exec 2>/dev/null; trap "[ -e stall ] || exit 0" TERM INT; while :; do echo >held; sleep 0.5; done'`
)

func voter(n string) string { return "exec zyre lease vote l --json --file votes" + n + " >voter" + n }

// A companion is a program that keeps a call or a connection to a daemon open.
type companion struct {
	script   string
	attached string // script that succeeds once it does
}

const recorder = "exec zyre inventory --keep record.jsonl"

var (
	collector     = companion{"exec zyre log tail >collected", "grep collects collected"}
	offerRecorder = companion{recorder, "grep offers record.jsonl"}
	inboxRecorder = companion{recorder, "grep /files record.jsonl"}
	standingOffer = companion{"exec zyre publish src/first --stay", firstArrived}
	recordedInbox = companion{"exec zyre receive in", "grep /files fleet.jsonl"}
	recordedOffer = companion{standingOffer.script, "grep offers fleet.jsonl"}
	mapWatcher    = companion{"exec zyre map watch m >watched", "grep item watched"}
	mapKeeper     = companion{keeper + " >kept", "grep keeps kept"}
	subscriber    = companion{"exec zyre sub t >received", "grep value received"}
	// openRun keeps its tree on the worker, because its input never ends.
	openRun = companion{"mkfifo jobs; exec 3<>jobs; echo opened >&3; exec zyre call job --each --with src --wait 60s <&3", "grep opened sink"}
	// otherChat waits for input likewise.
	otherChat = companion{"mkfifo typed; exec zyre chat --json --name other <>typed >chatted", "grep subject chatted"}
	holder    = companion{
		`exec zyre lease hold l --voter "$(cat votes.id)" -- sh -c 'touch held; exec sleep 300'`, "test -e held",
	}
)

var daemons = []row{
	{name: "listen", args: "listen --group CHAT", feed: shouts, kept: onStdout, product: true},
	{
		name: "listen --on", args: "listen --group CHAT --on shout" + runHandler,
		feed: shouts.withBatch(10), kept: inSink, program: true,
	},
	{name: "sub", args: "sub t", feed: messages, kept: onStdout, product: true},
	{name: "pub --stay", args: "pub t value --stay", feed: whispers, companions: []companion{subscriber}},
	{name: "pipe", args: "pipe --group CHAT --box box.db", feed: shouts, kept: onStdout, product: true, explains: true, twice: refused},
	{name: "chat --json", args: "chat --json", feed: shouts, kept: onStdout, product: true, companions: []companion{otherChat}},
	{name: "chat --lines", args: "chat --lines --state state", feed: shouts, kept: onStdout, product: true, twice: harmless},
	{name: "chat --background", args: "chat --background --state state", feed: shouts.withBatch(10), twice: defers},
	{
		name: "inbox", args: "inbox --service job --box box.db",
		feed: letters, kept: onStdout, product: true, confirms: true, twice: refused,
	},
	{
		name: "inbox COMMAND", args: "inbox --service job --box box.db" + runHandler,
		feed: letters, kept: inSink, program: true, confirms: true, twice: refused,
	},
	{
		name: "serve", args: "serve job --workspace work" + runHandler,
		feed: calls, kept: inSink, program: true, confirms: true, twice: harmless, companions: []companion{openRun},
	},

	{
		name: "receive", args: "receive in", feed: files, kept: onStdout, product: true, twice: refused,
		companions: []companion{inboxRecorder, standingOffer},
	},
	{
		name: "receive COMMAND", args: "receive in" + runHandler, feed: files, kept: inSink, program: true, confirms: true, twice: refused,
		companions: []companion{inboxRecorder, standingOffer},
	},
	{
		name: "publish --stay", args: "publish src/first --stay", feed: whispers, peers: []string{"exec zyre receive in"}, twice: harmless,
		companions: []companion{offerRecorder},
	},
	{name: "publish --mirror --stay", args: "publish src --mirror --stay", feed: whispers, peers: []string{"exec zyre receive in --archive"}, twice: harmless},
	{name: "track --mirror", args: "track src in --mirror", feed: newFiles, kept: inInbox, twice: refused},
	{name: "track", args: "track src in", feed: newFiles, kept: inInbox, twice: refused},
	{name: "track --json", args: "track src in --json", feed: newFiles, kept: inInbox, events: true},
	{name: "filemq server", args: fileServer, feed: newFiles, kept: inInbox, peers: []string{"exec zyre " + fileClient}, twice: refused},
	{name: "filemq client", args: fileClient, feed: newFiles, kept: inInbox, peers: []string{"exec zyre " + fileServer}, twice: refused},
	{name: "filemq client --json", args: fileClient + " --json", feed: newFiles, kept: inInbox, peers: []string{"exec zyre " + fileServer}, events: true},
	{
		name: "inventory --keep", args: "inventory --keep fleet.jsonl", prepare: newRoster, feed: probe("zyre peers --wait 1s | grep subject"), twice: refused,
		companions: []companion{recordedInbox, recordedOffer},
	},

	{
		name: "map keep", args: "map keep m --file m.map --flush 5m", feed: entries, kept: destination{script: "cat m.map"}, twice: refused,
		companions: []companion{mapWatcher, mapKeeper},
	},
	{name: "map watch", args: "map watch m", feed: changes, kept: onStdout, product: true, companions: []companion{mapKeeper}},
	{name: "lease vote", args: "lease vote l --file votes", feed: whispers, started: "test -s votes", twice: refused, companions: []companion{holder}},
	{
		name: "lease hold", args: "lease hold l $(cat voters) -- " + leaseJob,
		peers: []string{voter("1"), voter("2"), voter("3")}, prepare: listVoters, feed: probe("rm held"), owesJob: true,
	},

	{
		name: "log collect", args: "log collect --db log.db", feed: logLines, kept: destination{script: "zyre log export --db log.db"},
		twice: refused, once: `[ -z "$(zyre log export --db log.db | grep -o 'item[0-9]*x' | sort | uniq -d)" ]`,
	},
	{name: "log tail", args: "log tail", feed: tailLines, kept: onStdout, product: true},
	{name: "ping", args: "ping", feed: whispers, product: true},
	{name: "top", args: "top --every 300ms", feed: whispers, product: true},

	{
		name: "gossip serve", args: gossipHub, peers: []string{listener + viaHub},
		feed: probe("zyre peers --wait 1s" + viaHub + " | grep bob"), twice: refused,
	},
	{
		name: "bridge", args: bridgeSite + "here", feed: shouts, kept: inSink, reloads: true,
		peers: []string{"exec zyre " + natsHub, "exec zyre " + bridgeSite + "there --port $OTHER_MESH", listener + " --port $OTHER_MESH"},
	},
	{name: "bridge --hub", args: natsHub, feed: &feeder{greeting: "INFO", batch: 1, unconfirmed: true}, reloads: true, twice: refused, isSilent: true},
	{
		name: "mqtt", args: "mqtt --broker mqtt://" + server + " --export t", needs: "command -v mosquitto && command -v mosquitto_sub",
		feed: messages, kept: inSink, peers: []string{broker, brokerClient},
	},

	{
		name: "roster invite", args: "roster invite guest --count 2", prepare: newRoster,
		feed: probe("zyre peers --wait 1s | grep -e subject -e owner"), greets: true, unfinished: true, twice: harmless,
	},
	{name: "tester agent", args: "tester agent", feed: whispers},
	{name: "bench echo", args: "bench echo", feed: whispers},
}
