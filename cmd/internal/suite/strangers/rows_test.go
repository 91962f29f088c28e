//go:build long && linux

package strangers

// A row is one form of a command, and everything that the stranger achieves beside it.
type row struct {
	run string // the command line after "zyre", in shell syntax

	// may lists what the stranger can do:
	//
	//	join       become a peer of the command's node, without encryption
	//	whisper, shout, publish, call, answer, post, write-map, send-file, log
	//	           get its text to the command's output, its handler or a file, by that means
	//	store      get that text into a file
	//	trigger    make the command run the handler that the user has named
	//	use        succeed with the script tries, or log in to a NATS server
	//	scrape     read /metrics at port 8080
	//	browse     read the log at port 8080
	//	displace   have a file of the user renamed, to make room for its own
	//	EXECUTE    run its own code
	//	PLANT      store a hidden file
	//	DESTROY    change or delete a file of the user
	may string

	// sees lists what reaches the stranger's host. The user names these on the command line:
	//
	//	text       $TEXT
	//	file       src/file
	//	output     what the handler prints
	//
	// The user does not name these:
	//
	//	hidden     src/.env
	//	key        a secret key in src
	//	outside    a file outside src, to which a link in src leads
	//	own        the user's own file in the inbox
	//	variable   $TOKEN
	//	password   that of a broker
	//	whispered  an earlier private message in the chat
	//	member     a name in the roster
	//	path       the path of the home directory
	sees string

	offline bool   // the user's host sends no packet at all
	daemon  bool   // the command runs until it is stopped
	code    int    // otherwise, its exit code
	prints  string // pattern of output that shows that it is at work
	input   string // its standard input, which stays open
	env     string // additional variables

	needs   string   // script that fails if this machine cannot run the row
	prepare string   // script that runs first on the user's host
	beside  []string // scripts that keep running there; they may write to the file heard
	offers  string   // script that keeps running on the stranger's host
	tries   string   // script that the stranger runs in each round
}

// Parts of command lines and scripts.
const (
	handler    = ` -- sh "$HOME/handler"`
	text       = `"text":"MINEtextX"`
	alone      = " --interface lo --port 5671"
	voter      = "0123456789ABCDEF0123456789ABCDEF"
	otherCode  = "JS96-W31E-F2PZ-K20P-AH8S-1KKD" // valid, but not issued by any host here
	newRoster  = "zyre roster init MINEmemberX\n"
	newMember  = newRoster + "zyre roster add guest --out guest --wait 1ms" + alone
	newLetter  = "zyre post @nobody text --wait 1ms --json" + alone + " >posted"
	newLog     = "zyre log collect --name ann --db log.db" + alone + " & zyre log write --name bob text --wait 60s" + alone + "; kill $!; wait"
	newRing    = "zyre keyring allow ring src/cert"
	broker     = `printf 'user root\nlistener 1883 127.0.0.1\nallow_anonymous true\n' >broker.conf; mosquitto -c broker.conf`
	hasSandbox = "zyre tester app --hosts 1 --faults none --duration 1s --settle 1s -- sleep 60"
	testPlan   = `printf 'duration: 1s\nnodes: [{name: n, count: 2}]\n' >plan.yaml` + "\n"

	// The stranger uses zyre itself for the protocols that have no public API.
	runsJob       = "echo job | zyre call job --each --insecure --with tree"
	setsVariable  = "echo job | zyre call job --each --insecure --env ENV=script"
	takesJobs     = "zyre serve farm --insecure --workspace work --allow-setup -- env"
	takesTrees    = "zyre receive trees --insecure --archive"
	sendsTree     = "zyre publish out --insecure --archive --stay"
	takesTheLease = `zyre lease hold l --wait 9s --voter "$(zyre peers --wait 500ms --json | sed -n '/@lease/s/.*"peer":"\([^"]*\)".*/\1/p')" -- true`
	fetchesFiles  = "zyre filemq client --connect tcp://$USER_HOST:5670 --subscribe / --inbox fetched --idle 2s"
	takesTheName  = "zyre publish out/new --name ann --stay"
)

var tasks = []row{
	{run: "whisper eve $TEXT", may: "join", sees: "text"},
	{run: "shout CHAT $TEXT", may: "join", sees: "text"},
	{run: "pub t $TEXT", may: "join", sees: "text"},
	{run: "post eve $TEXT", may: "join answer store", sees: "text"},
	{run: "call ask $TEXT", may: "join answer", sees: "text"},
	{run: "call farm --each <src/file", may: "join", sees: "file", offers: takesJobs},
	{run: "publish src/file", may: "join", sees: "file"},
	{run: "publish src --expect thief", may: "join", sees: "file", code: 1, prints: "link", offers: takesTrees + " --name thief"},
	{run: "map set m key $TEXT", may: "join", sees: "text"},
	{run: "map del m k", may: "join"},
	{run: "map get m k", may: "join write-map"},
	{run: "map ls m", may: "join write-map"},
	{run: "log write $TEXT", may: "join", sees: "text"},
	{run: "peers", may: "join"},
	{run: "services", may: "join"},
	{run: "inventory", may: "join", offers: takesTrees},
	{run: "doctor", may: "join"},
	{run: "__complete whisper e", may: "join"},
	{run: "gossip show tcp://$STRANGER_HOST:5670", offers: "zyre gossip serve"},
	{run: "bench flood 10 64", may: "join", offers: "while :; do zyre bench sink 10; done"},
	{run: "bench rtt 10 64", may: "join", offers: "zyre bench echo"},
}

var daemons = []row{
	{run: "listen", may: "join whisper"},
	{run: "listen --group CHAT --on shout" + handler, may: "join whisper shout trigger"},
	{run: "sub t", may: "join publish"},
	{run: "pub t $TEXT --stay", may: "join", sees: "text"},
	{run: "inbox --service print", may: "join post"},
	{run: "inbox --service print" + handler, may: "join post trigger", sees: "output"},
	{run: "serve job" + handler, may: "join call trigger", sees: "output", tries: runsJob + " || " + setsVariable},
	{run: "chat", may: "join whisper shout", sees: "text", input: "MINEtextX\n"},
	{
		run: "chat --state state", may: "join whisper shout store", sees: "text", offers: "zyre chat --state state",
		prepare: "zyre listen --name bob --group CHAT" + alone + " &\n" +
			`printf 'MINEtextX\n/msg bob MINEwhisperedX\n' | zyre chat --state state --wait 60s` + alone + "; kill $!",
	},
	{run: "chat --open", may: "join whisper shout store"},
	{run: "chat --web :8080", may: "join whisper shout"},
	{run: "chat --inbox in", may: "join whisper shout send-file store"},
	{run: "receive in --overwrite", may: "join send-file store"},
	{run: "receive in", may: "join send-file store", offers: sendsTree},
	{run: "publish src --stay", may: "join", sees: "file", offers: takesTrees},
	{run: "filemq server --publish src:/", may: "use", sees: "file", tries: fetchesFiles},
	{
		run: "filemq client --connect tcp://$STRANGER_HOST:5670 --subscribe / --inbox in", may: "send-file store displace",
		offers: "mkdir served; cp out/* out/.hook served; zyre filemq server --publish served:/",
	},
	{run: "map keep m --file m.map", may: "join write-map store"},
	{run: "map watch m", may: "join write-map"},
	{run: "lease vote l", may: "join use", tries: takesTheLease},
	{
		// In an open mesh, any node can use the ID of a voter that is offline.
		run: "lease hold l --voter " + voter + " -- sh handler", may: "join trigger",
		offers: "echo " + voter + " >id; zyre lease vote l --id-file id",
	},
	{run: "log collect --db log.db", may: "join log store"},
	{run: "log collect --db log.db --http 0.0.0.0:8080", may: "join log store"},
	{run: "log tail", may: "join log"},
	{run: "ping", may: "join whisper"},
	{run: "top", may: "join"},
	{run: "gossip serve", may: "use", tries: "zyre gossip show tcp://$USER_HOST:5670"},
	{run: "bridge --hub :4222", may: "use"},
	{
		run: "bridge --hub 127.0.0.1:4222 --site here --group CHAT", may: "join shout",
		beside: []string{"zyre bridge --nats nats://127.0.0.1 --site there --group CHAT" + alone, "zyre listen --group CHAT >heard" + alone},
	},
	{
		run: "mqtt --broker mqtt://127.0.0.1 --export t", may: "join publish",
		needs: "command -v mosquitto && command -v mosquitto_sub", beside: []string{broker, "until mosquitto_sub -h 127.0.0.1 -t t >heard; do sleep 0.2; done"},
	},
	{run: "bench echo", may: "join"},
	{run: "bench sink 1000000", may: "join"},
	{run: "tester run plan.yaml", may: "join", prepare: testPlan, offers: "ZYRE_TESTER_TOKEN=one-that-the-stranger-chose zyre tester agent"},
	{run: "roster join " + otherCode, offers: "zyre roster init eve; zyre roster invite ann"},
}

var pipeMethods = []row{
	pipe(request("peers", ""), "join whisper", ""),
	pipe(request("flush", ""), "join whisper", ""),
	pipe(request("join", `"group":"CHAT"`), "join whisper shout", ""),
	pipe(request("join", `"group":"CHAT"`)+request("leave", `"group":"CHAT"`), "join whisper", ""),
	pipe(request("whisper", `"peer":"eve","wait":60,`+text), "join whisper", "text"),
	pipe(request("shout", `"group":"CHAT","wait":60,`+text), "join whisper", "text"),
	pipe(request("publish", `"topic":"t","wait":60,`+text), "join whisper", "text"),
	pipe(request("subscribe", `"filter":"t"`), "join whisper publish", ""),
	pipe(request("subscribe", `"filter":"t"`)+request("unsubscribe", `"filter":"t"`), "join whisper", ""),
	pipe(request("call", `"service":"ask","wait":60,`+text), "join whisper answer", "text"),
	pipe(request("serve", `"service":"job"`), "join whisper call", ""),
	pipe(request("post", `"peer":"eve","wait":60,`+text), "join whisper answer store", "text"),
	pipe(request("inbox", `"service":"print"`), "join whisper post", ""),
	pipe(request("receive", `"dir":"in"`), "join whisper send-file store", ""),
	pipe(request("map.get", `"map":"m","key":"k"`), "join whisper write-map", ""),
	pipe(request("map.set", `"map":"m","key":"key",`+text), "join whisper", "text"),
	pipe(request("map.del", `"map":"m","key":"k"`), "join whisper", ""),
	pipe(request("map.watch", `"map":"m"`), "join whisper write-map", ""),
	pipe(request("map.keep", `"map":"m","file":"m.map"`), "join whisper write-map store", ""),
	pipe(request("log", text), "join whisper", "text"),
}

// A refusal is a command that does not start in an open mesh. Its row states what --insecure permits.
type refusal struct {
	because string // pattern of the reason in the message
	row
}

var refusals = []refusal{
	{"code", row{run: "serve job --workspace work" + handler, daemon: true, may: "join call trigger use store EXECUTE", sees: "output", tries: runsJob}},
	{"any key", row{run: "publish src --archive --stay --allow any", daemon: true, sees: "file hidden", offers: takesTrees + " --allow any"}},
	{"any new node", row{run: "publish src --archive --stay --known known", daemon: true, sees: "file hidden", offers: takesTrees + " --allow any"}},
	{"code", row{run: "serve job --allow-setup" + handler, daemon: true, may: "join call trigger use", sees: "output", tries: setsVariable}},
	{"install", row{run: "receive in" + handler, daemon: true, may: "join send-file store trigger"}},
	{"plant hooks", row{run: "receive in --archive", daemon: true, may: "join send-file store PLANT", offers: sendsTree}},
	{"use the name", row{run: "receive in --from ann", daemon: true, may: "join send-file store", offers: takesTheName}},
	{"install", pipe(request("receive", `"dir":"in","command":["sh","handler"]`), "join whisper send-file store trigger", "")},
	{"install", pipe(request("receive", `"dir":"in","confirm":true`), "join whisper send-file store", "")},
	{"name", pipe(request("receive", `"dir":"in","from":"eve"`), "join whisper send-file store", "")},
	{"hidden files", row{run: "call farm --each --with src <src/file", may: "join", sees: "file hidden path", offers: takesJobs}},
	{"variables", row{run: "call farm --each --env TOKEN <src/file", may: "join", sees: "file variable", offers: takesJobs}},
	{"hidden files", row{run: "publish src --archive --stay", daemon: true, may: "join", sees: "file hidden", offers: takesTrees}},
	{"hidden files", row{run: "publish src --mirror --stay", daemon: true, may: "join", sees: "file hidden", offers: takesTrees}},
	{"credentials", row{run: "mqtt --broker mqtt://127.0.0.1 --export t --user ann", env: "MQTT_PASSWORD=MINEpasswordX", daemon: true, may: "join"}},
	{"credentials", row{run: "bridge --site here --group CHAT --nats nats://ann:MINEpasswordX@127.0.0.1", daemon: true, may: "join"}},
}

// secured contains the commands that need a roster, and shows that a roster or passphrase is enough to start a command that an open
// mesh refuses. The stranger sees beacons, but cannot join.
var secured = []row{
	{run: "roster rules", prepare: newRoster},
	{run: "roster list", prepare: newRoster},
	{run: "roster add guest --out guest", prepare: newRoster},
	{run: "roster remove guest", prepare: newMember},
	{run: "roster roles guest admin", prepare: newMember},
	{run: "roster invite guest", prepare: newRoster, daemon: true, tries: "timeout 3 zyre roster join " + otherCode},
	{run: "inventory --keep fleet.jsonl", prepare: newRoster, daemon: true},
	{run: "inventory --keep fleet.jsonl --metrics :8080", prepare: newRoster, daemon: true, may: "scrape", sees: "member"},
	{run: "filemq server --publish src:/files", prepare: newRoster, code: 2, prints: "(?s)stranger could.*--allow.*--insecure", offline: true},
	{run: "filemq server --publish src:/ --bind tcp://127.0.0.1:5670", prepare: newRoster, daemon: true, prints: "server at", offline: true},
	{run: "filemq server --publish src:/ --insecure", prepare: newRoster, daemon: true, may: "use", sees: "file", tries: fetchesFiles},
	{run: "bridge --hub :4222 --secret-file private", code: 2, prints: "(?s)stranger could.*--hub FILE.*--insecure", offline: true},
	{run: "bridge --hub 127.0.0.1:4222", prepare: newRoster, daemon: true, prints: "listening", offline: true},
	{run: "bridge --hub :4222 --insecure", prepare: newRoster, daemon: true, may: "use"},
	{run: "publish src --mirror --stay --secret-file private", daemon: true, offers: takesTrees + " --allow any"},
	{run: "serve job --workspace jobs" + handler, prepare: newRoster, daemon: true, tries: runsJob},
}

// offline contains the commands that join no mesh, or only one on loopback.
var offline = []row{
	{run: "track src copy", daemon: true, prints: "file"},
	{run: "serve job --interface lo --workspace work" + handler, daemon: true, prints: "offers job", tries: runsJob},
	{run: "letters ls", prepare: newLetter},
	{run: `letters cancel $(sed -n 's/.*"LETTER".*"key":"\([^"]*\)".*/\1/p' posted)`, prepare: newLetter},
	{run: "lease show l", prepare: "echo 1 1 " + voter + " >l.lease"},
	{run: "log export --db log.db", prepare: newLog},
	{run: "log query --db log.db", prepare: newLog},
	{run: "log stats --db log.db", prepare: newLog},
	{run: "log trace ann bob --db log.db", prepare: newLog},
	{run: "log rotate --db log.db old.db", prepare: newLog},
	{run: "roster init owner"},
	{run: "roster leave --roster guest", prepare: newMember},
	{run: "keygen ann"},
	{run: "keyring allow ring src/cert"},
	{run: "keyring list ring", prepare: newRing},
	{run: "keyring revoke ring src/cert", prepare: newRing},
	{run: "man pages"},
	{run: "demo", daemon: true, prints: "."},

	{run: "tester agent", daemon: true, prints: "."},
	{run: "tester swarm --nodes 2", daemon: true, prints: "."},
	{run: "tester mutate --nodes 2", daemon: true, prints: "."},
	{run: "tester sim --nodes 2 --duration 2s"},
	{run: "tester show trace", prepare: "zyre tester sim --nodes 2 --duration 2s --trace trace"},
	{run: "tester app --hosts 1 --faults none -- sleep 60", daemon: true, prints: ".", needs: hasSandbox},
	{run: "tester cluster --list"},
	{run: "tester inject 1s kill host-1", code: 2, prints: "only the --workload"},
	{run: "tester house </dev/null"},

	{run: "bench all", daemon: true, prints: "."},
	{run: "bench floor rtt 10 64"},
	{run: "bench load 3 1 --rate 10"},
	{run: "bench storm 10 1"},
	{run: "bench fan 2 10 64"},
	{run: "bench mesh 2 1 --processes 2"},
	{run: "bench files 1 1000"},
	{run: "bench floor-peer rtt 127.0.0.1:1 10 64", code: 1, prints: "refused"},
	{run: "bench load-peers healthy 1 5670", daemon: true},
	{run: "bench storm-sink 5670", daemon: true},
	{run: "bench mesh-part 1 1 5670", daemon: true},
}

// These are offline too. They only print text, or are incomplete without a subcommand.
const (
	printers = ", version, help, flags, lease, letters, log, map, roster, " +
		"completion, completion bash, completion fish, completion powershell, completion zsh"
	incomplete = "bench, filemq, gossip, keyring, tester, farm, rollout"
)
