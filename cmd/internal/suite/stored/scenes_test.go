//go:build long && linux

package stored

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// The scenes keep their files in the directory d or in the default places. Where no command prints the data
// of a file, they print the file after the commands have used it.

var logScene = &scene{
	write: func(s *session) {
		s.run("mkdir d")
		s.start("log collect --db d/log.db --json")
		s.run("seq -f line-%g 400 | zyre log write --wait 60s -")
	},
	use: func(s *session) {
		s.start("log collect --db d/log.db --json")
		s.run("zyre log write --wait 60s again")
		s.stop()
		s.run("zyre log export --db d/log.db")
	},
}

var tokenScene = &scene{
	write: func(s *session) {
		s.run("mkdir d")
		usePageToken(s)
	},
	use: usePageToken,
}

func usePageToken(s *session) {
	s.start("log collect --db d/log.db --http 127.0.0.1:0 --json")
	s.stop()
	s.run("echo token $(cat d/log.db-page.token 2>/dev/null)")
}

// spoolScene has the files of a collector that was killed while it delayed eight lines.
var spoolScene = &scene{
	write: func(s *session) {
		s.run("mkdir d")
		s.start("log collect --db d/log.db --json")
		s.stop()
		content, now := []byte("zyre log spool 1\n"), time.Now().UnixNano()
		for i := range uint64(8) {
			r := zrelog.Record{Time: now, Node: zre.ID{1}, Run: now, Seq: i + 1, Level: zrelog.Info, Text: fmt.Sprint("line-", i+1)}
			content = appendfile.AppendFrame(content, func(b []byte) []byte {
				return new(zrelog.Encoder).Append(binary.BigEndian.AppendUint64(b, uint64(now)), &r)
			})
		}
		check.NoError(s.t, os.WriteFile(s.path("d/log.db-spool"), content, 0o600))
		s.giveToUser(s.path("d/log.db-spool"))
	},
	use: logScene.use,
}

// boxScene returns a scene with 60 queued letters.
func boxScene(path, flag string) *scene {
	const request = `{"jsonrpc":"2.0","id":%d,"method":"post","params":{"service":"print","text":"%200d"}}\n`
	post := "zyre post @other text --wait 1ms --json" + flag
	return &scene{
		write: func(s *session) {
			s.run("mkdir -p " + filepath.Dir(path))
			s.run("for i in $(seq 60); do printf '" + request + "' $i $i; done | zyre pipe --box " + path)
			s.run(post)
			s.remember("ID", "READY", "peer")
		},
		use: func(s *session) {
			s.run(post)
			s.run("zyre letters ls --json" + flag)
		},
	}
}

var mapScene = &scene{
	write: func(s *session) {
		s.run("mkdir d")
		s.startUntil("map keep m --file d/m.map", "keeps")
		s.run("for i in 1 2 3 4 5; do zyre map set m key$i value$i || exit; done")
	},
	use: func(s *session) {
		s.startUntil("map keep m --file d/m.map", "keeps")
		s.run("zyre map set m new $$ && zyre map ls m")
	},
}

var voterScene = &scene{
	write: func(s *session) {
		s.run("mkdir d")
		s.start("lease vote door --file d/door.lease --json")
		s.remember("ID", "READY", "peer")
		s.run("zyre lease hold door --voter $ID -- true")
	},
	use: func(s *session) {
		s.start("lease vote door --file d/door.lease --json")
		s.run("zyre call lease/door.show '' --wait 60s")
	},
}

// Ann knows Bob, and connects to a node that is new to her.
var keysScene = &scene{
	write: func(s *session) {
		s.run("mkdir d && for n in ann bob; do zyre keygen d/$n --name $n && zyre keyring allow d/keyring d/$n || exit; done >/dev/null")
		s.start(annListens)
		s.remember("ID", "READY", "peer")
		s.remember("KEY", "READY", "key")
		s.start("listen --name bob --id-file d/bob.id --cert d/bob --allow d/keyring --json")
		s.awaitFile("d/known", "bob")
	},
	use: func(s *session) {
		s.start(annListens)
		s.run("zyre whisper ann hello --name guest --cert d/bob --allow d/keyring --wait 60s")
		s.stop()
		s.run("zyre keyring list d/keyring; sed 's/^/remembers /' d/known")
	},
}

const annListens = "listen --name ann --id-file d/ann.id --cert d/ann --allow d/keyring --known d/known --json"

var passphraseScene = &scene{
	write: func(s *session) { s.run("mkdir d && zyre keygen --passphrase d/secret") },
	use:   func(s *session) { s.start("listen --secret-file d/secret --json") },
}

// markScene names an interface that does not exist, because runs on loopback neither leave a mark nor obey one.
var markScene = &scene{
	write: func(s *session) {
		s.run("mkdir d && zyre keygen --passphrase d/secret && ZYRE_SECRET_FILE=d/secret zyre listen --interface none0 --for 1ms")
	},
	use: func(s *session) {
		s.run("zyre listen --interface none0 --for 1ms || [ $? = 2 ]")
		s.run("ZYRE_SECRET_FILE=d/secret zyre listen --interface none0 --for 1ms")
	},
}

const newRoster = "zyre roster init office --roster d && zyre roster add gw --out gw --roster d --wait 1ms"

var rosterScene = &scene{
	write: func(s *session) { s.run(newRoster) },
	use: func(s *session) {
		s.run("zyre roster add m$$ --out m$$ --roster d --wait 1ms")
		s.run("zyre roster list --roster d --wait 1ms --json")
	},
}

var addressesScene = &scene{
	write: func(s *session) {
		s.run(newRoster)
		s.start("listen --roster gw --listen $PORT --json")
		s.start("listen --roster d --json")
		s.awaitFile("d/.addresses", "tcp://")
	},
	adjust: func(h *home) {
		h.edit(h.path("d/.addresses"), ` \d+ (tcp://.*):\d+`, " "+h.values["ZYRE_PORT"]+" ${1}:"+h.values["PORT"])
	},
	use: func(s *session) {
		s.start("listen --roster gw --listen $PORT --json")
		s.startUntil("listen --roster d --json", `"ENTER".*"name":"gw"`)
		s.stop()
		s.run("sed 's/^/remembers /' d/.addresses 2>/dev/null || true")
	},
}

var invitationScene = &scene{
	write: func(s *session) {
		s.run(newRoster)
		inviteLamps(s)
		s.remember("CODE", "INVITE", "code")
	},
	use: inviteLamps,
}

func inviteLamps(s *session) {
	s.start("listen --roster gw --json") // the inviter would wait 2 s for a member
	s.startUntil("roster invite lamp --count 2 --for 48h --roster d --json", "INVITE")
	s.interrupt()
}

// Only an unconfirmed member can be invited again. A device that never confirms is hard to arrange, so the
// scene writes the file.
var unconfirmedScene = &scene{
	write: func(s *session) {
		s.run(newRoster + " && zyre roster add lamp --out lamp --roster d --wait 1ms")
		s.run(`umask 077 && awk '$3 == "lamp" { print " " $2 }' d/roster >d/unconfirmed`)
	},
	use: func(s *session) {
		s.start("listen --roster gw --json")
		s.startUntil("roster invite lamp --roster d --json", "INVITE")
		s.interrupt()
	},
}

// The inbox has received the files a to e, in this order. The scene updates a.
var inboxScene = &scene{
	write: func(s *session) {
		s.start("receive d --name lamp --json -- true")
		s.run("for f in a b c d e; do echo 1 >$f.bin && zyre publish $f.bin --label label-$f --expect lamp --wait 60s || exit; done")
	},
	use: func(s *session) {
		s.start("receive d --name lamp --json -- true")
		s.run("echo $$ >>a.bin && zyre publish a.bin --expect lamp --wait 60s && cmp a.bin d/a.bin")
		s.run("until zyre inventory --wait 200ms --json; do :; done")
	},
}

var adoptionScene = &scene{
	write: func(s *session) {
		s.run("for dir in a b c d/a d/b d/c; do mkdir -p $dir && echo 1 >$dir/f; done")
		s.start("receive d --archive --adopt a --adopt b --adopt c --name lamp --json")
		s.run("zyre publish a b c --mirror --expect lamp --wait 60s")
	},
	use: func(s *session) {
		s.run("echo new | tee a/$$ >d/a/$$") // Only another adoption takes this file.
		s.start("receive d --archive --adopt a --adopt b --adopt c --name lamp --json")
		s.run(`said=$(zyre publish a b c --mirror --expect lamp --wait 60s) && echo adopted $(echo "$said" | grep -c ADOPTED) again`)
	},
}

var listingScene = &scene{
	write: func(s *session) {
		s.run(fiveDirectories)
		mirrorSource(s)
	},
	use: mirrorSource,
}

func mirrorSource(s *session) {
	s.start("receive d --archive --name lamp --json")
	s.run("zyre publish src --mirror --expect lamp --wait 60s && diff -r src d/src && echo identical")
}

// The released sample has 40 bytes of a file of 100.
var partScene = &scene{
	write: func(s *session) {
		s.run("mkdir -p d/.filemq/part && chmod 700 d/.filemq && printf '0123456789%.0s' $(seq 10) >digits")
		check.NoError(s.t, os.CopyFS(s.path("d/.filemq/part"), os.DirFS("../../../../internal/content/filestore/testdata/v1.part")))
	},
	use: func(s *session) {
		s.start("receive d --name lamp --json")
		s.run("zyre publish digits --expect lamp --wait 60s && cmp digits d/digits && echo identical")
	},
}

// serveSource ends once the client has all changes, because deletions are published before a later file.
func serveSource(s *session) {
	s.start("filemq server --publish src:/ --bind tcp://127.0.0.1:$PORT --quiet 20ms --json")
	s.start("filemq client --connect tcp://127.0.0.1:$PORT --subscribe / --inbox d --json")
	s.run("echo last >src/z$$ && until [ -e d/z$$ ]; do sleep 0.1; done && echo kept $(find d -name file | wc -l) copies")
}

var serverScene = &scene{
	write: func(s *session) {
		s.run(fiveDirectories)
		serveSource(s)
	},
	use: serveSource,
}

// Mounting needs root, so the list of mount points is written here. The copies survive if it is used.
var mountScene = &scene{
	write: func(s *session) {
		serverScene.write(s)
		s.stop()
		s.run("rm -r src/d src/e && printf 'd\\ne\\n/end\\n' >src/.filemq/mounts")
	},
	use: serveSource,
}

const fiveDirectories = "mkdir src && for f in a b c d e; do mkdir src/$f && echo 1 >src/$f/file; done"

// An update keeps the old file beside the new one if its receipt shows that it was modified.
var trackScene = &scene{
	write: func(s *session) {
		s.run(fiveDirectories)
		s.startUntil("track src d --json", `(?s)(DELIVERED.*){5}`)
	},
	use: func(s *session) {
		s.run("for f in a b c d e; do echo $$ >>src/$f/file && rm -f d/$f/file && echo mine >d/$f/file; done")
		s.startUntil("track src d --json", `(?s)(DELIVERED.*){5}`)
		s.stop()
		s.run("echo kept $(find d -name '*.changed-*' -print -delete | wc -l) old files")
	},
}

// deletionScene returns a scene in which track deletes one of five copies.
func deletionScene(flag string) *scene {
	track := "zyre track src d --once " + flag
	return &scene{
		write: func(s *session) { s.run(fiveDirectories + " && " + track) },
		use: func(s *session) {
			// The scene is copied to another path, which counts as another source until a run has seen its files.
			s.run(track + " && rm -rf src/e && " + track + " && echo kept $(ls d | wc -l) copies")
		},
	}
}

// publisherScene returns a scene on a secure mesh. Without --cert, the publisher has a stored key. With --to, it
// has a stored ID.
func publisherScene(flag string) *scene {
	publish := func(s *session) {
		s.start("receive inbox --name lamp --allow any --json")
		s.run("echo new >$$.bin && zyre publish $$.bin --wait 60s --allow any --json " + flag)
	}
	return &scene{use: publish, write: func(s *session) {
		publish(s)
		s.remember("ID", "READY", "peer")
		s.remember("KEY", "READY", "key")
	}}
}

var ledgerScene = &scene{
	write: func(s *session) {
		publishNewVersion(s)
		s.remember("ORIGIN", "", "origin")
	},
	use: publishNewVersion,
}

func publishNewVersion(s *session) {
	s.start("receive inbox --name lamp --json")
	s.run("echo $$ >>fw")
	s.startUntil("publish fw --stay --force --expect lamp --json", "CONFIRMED")
	s.stop()
	s.run("cat .config/zyre/publications-1.json 2>/dev/null || true")
}

// The first bulb has failed, which has stopped the roll-out before the turn of the second.
var rolloutScene = &scene{
	write: func(s *session) {
		s.run("echo bad >fw")
		s.start("receive inbox --name bulb-1 --json -- false")
		s.startUntil(rollOut, `"stopped":true`)
		s.interrupt()
	},
	use: func(s *session) {
		s.start("receive $(mktemp -d) --name bulb-2 --json")
		s.startUntil(rollOut, "RESULTS|CONFIRMED")
		s.interrupt()
	},
}

const rollOut = "publish fw --stay --batch 1 --expect bulb-1,bulb-2 --json"

// The member is offline, so only the record knows its file.
var fleetScene = &scene{
	write: func(s *session) {
		s.run("mkdir d && zyre roster init office --roster office && zyre roster add gw --out gw --roster office --wait 1ms")
		s.start("receive inbox --roster gw --json")
		s.run("echo 1 >fw && zyre publish fw --label first --expect gw --roster office --wait 60s")
		s.stop()
		s.start("inventory --keep d/fleet.jsonl --roster office --json")
		s.start("receive inbox --roster gw --json")
		s.awaitFile("d/fleet.jsonl", "first")
	},
	use: func(s *session) {
		s.start("inventory --keep d/fleet.jsonl --roster office --json")
		s.run("until zyre inventory --all --wait 200ms --roster office --json; do :; done")
	},
}

// The worker appends the number of each job to the file ran.
var farmScene = &scene{
	write: func(s *session) {
		s.run("mkdir d src && echo source >src/file")
		runJobs(s, "")
	},
	use: func(s *session) { runJobs(s, " --resume") },
}

func runJobs(s *session, flag string) {
	s.run("rm -f ran && touch ran")
	s.start(`serve build --workspace $(mktemp -d) --json -- sh -c 'n=$(cat); echo $n >out; echo $n >>"$HOME/ran"'`)
	s.run("seq 6 | zyre call build --each --jobs 1 --with src --return out --results results --joblog d/jobs.tsv --idempotent --wait 60s" + flag)
	s.run("echo ran [$(cat ran)] with results $(cat results/*/out)")
}

var traceScene = &scene{
	write: func(s *session) {
		s.run("mkdir d && zyre tester sim --nodes 2 --duration 1s --seed 1 --trace d/sim.trace")
	},
	use: func(s *session) { s.run("zyre tester show d/sim.trace --kind ENTER") },
}

const (
	testApp    = "zyre tester app --settle 1s "
	hasSandbox = testApp + "--hosts 1 --faults none --duration 1s -- sleep 60"
)

var planScene = &scene{
	needs: hasSandbox,
	write: func(s *session) {
		s.run(`printf '%s\n' 'hosts 1' 'duration 1s' '100ms 200ms freeze host-1' >input.plan`)
		s.run(testApp + "--plan input.plan --dir run -- sleep 60")
		s.run("mkdir d && mv run/faults.plan d")
	},
	use: func(s *session) { s.run(testApp + "--plan d/faults.plan -- sleep 60") },
}

// Only the write log tells a repeat that the user, and not the first run, has changed app.conf.
var repeatScene = &scene{
	needs: hasSandbox,
	write: func(s *session) {
		s.run("mkdir -p run/host-1 && echo old >run/host-1/app.conf")
		s.run(testApp + "--hosts 1 --faults none --duration 1s --dir run -- sleep 60")
		s.run("echo edited >run/host-1/app.conf")
	},
	adjust: func(h *home) {
		log := h.find(".cache/zyre/snapshots/*.writes-1")
		name := fmt.Sprintf("%.8x.writes-1", sha256.Sum256([]byte(h.path("run"))))
		check.NoError(h.t, os.Rename(log, filepath.Join(filepath.Dir(log), name)))
	},
	use: func(s *session) {
		s.run(testApp + `--hosts 1 --faults none --duration 1s --dir run --from "$HOME"/.cache/zyre/snapshots/*/files -- sleep 60`)
	},
}

const annChats = "zyre chat --state d --json --wait 1ms"

// annWritesAlone requires the chat to succeed, unless it continues without its state. It must then report that
// the message is lost.
const annWritesAlone = `{ said=$(echo again | ` + annChats + ` 2>&1 >&3) && code=0 || code=$?; } 3>&1
	printf '%s\n' "$said" >&2
	case $said in
	*"stores nothing"*"were lost: 1"*) [ "$code" = 1 ] ;;
	*"stores nothing"*) false ;;
	*) [ "$code" = 0 ] ;;
	esac`

// Ann has written to the room, and has queued whispers for Bob.
var chatScene = &scene{
	write: func(s *session) {
		s.run("echo agenda >agenda.txt && (echo /file agenda.txt; seq -f message-%g 8) | " + annChats + " --name ann")
		s.remember("ID", "READY", "peer")
		s.start("chat --name bob --state bob --background --json")
		s.run("echo hello | zyre chat --state d --json --wait 60s")
		s.stop()
		s.run("seq -f '/w bob whisper-%0200g' 20 | " + annChats)
		s.run(`echo '{"CHAT":"all"}' >d/open/notify.json`) // only the window sets it
	},
	use: func(s *session) {
		s.run(annWritesAlone)
		s.run("{ zyre letters ls --json --box d/open/letters.db; cat d/open/notify.json d/open/files/*; true; } 2>/dev/null")
	},
}

// Ann keeps messages for 90 days. They are 60 days old, so only the archive has them.
var archiveScene = &scene{
	write: func(s *session) {
		s.run("seq -f message-%g 8 | " + annChats + " --name ann --keep 90d")
		old := fmt.Sprint(time.Now().AddDate(0, 0, -60).UnixMilli())
		s.edit(s.path("d/open/archive/000001.jsonl"), `"at":\d+`, `"at":`+old)
		s.edit(s.path("d/open/archive/000001.jsonl"), `,"recent":true`, "")
		s.edit(s.path("d/open/history.jsonl"), `(?s)\n.*`, "\n")
	},
	use: func(s *session) {
		s.run(annWritesAlone)
		s.run("cat d/open/archive/*.jsonl 2>/dev/null || true")
	},
}

var windowScene = &scene{
	write: func(s *session) {
		openWindow(s)
		s.values["TOKEN"] = string(s.read(s.path("d/open/web-token"))[:20])
	},
	adjust: func(h *home) { h.edit(h.path("d/open/window.json"), `"port":\d+`, `"port":`+h.values["PORT"]) },
	use:    openWindow,
}

func openWindow(s *session) {
	s.startUntil("chat --name ann --state d --open --web 127.0.0.1:0 --json", `(?s)WINDOW.*PAGE|PAGE.*WINDOW`)
}

// The menu entry names no mesh, so only the record of the last run makes its chat encrypted.
var lastRunScene = &scene{
	write: func(s *session) {
		s.run("zyre keygen ann >/dev/null && zyre keyring allow keyring ann >/dev/null")
		s.startUntil("chat --open --cert ann --allow keyring --json", "WINDOW")
		s.remember("KEY", "READY", "key")
	},
	adjust: func(h *home) {
		h.edit(h.path(".config/zyre/chat/last-run.json"), `--port=\d+`, "--port="+h.values["ZYRE_PORT"])
	},
	use: func(s *session) { s.startUntil("chat --open --json", "WINDOW") },
}

// The files are those that the window writes, and the start names no mesh.
var windowPassphraseScene = &scene{
	write: func(s *session) {
		s.run("mkdir -p .config/zyre/chat && cd .config/zyre/chat && zyre keygen --passphrase window.secret && cp -p window.secret window-all.secret")
		s.start("chat --state .config/zyre/chat --web 127.0.0.1:0 --json")
		s.remember("KEY", "READY", "key")
	},
	use: func(s *session) { s.start("chat --state .config/zyre/chat --web 127.0.0.1:0 --json") },
}

// The next start of the chat takes its name from the login profile.
var loginScene = &scene{
	write: func(s *session) { s.run("zyre chat --autostart on --name erin") },
	adjust: func(h *home) {
		item := h.find(".config/autostart/*.desktop")
		name := fmt.Sprintf("zyre-chat-%.4x.desktop", sha256.Sum256([]byte(h.path(".config/zyre/chat"))))
		check.NoError(h.t, os.Rename(item, filepath.Join(filepath.Dir(item), name)))
	},
	use: func(s *session) { s.start("chat --background --json") },
}

var autostartScene = &scene{
	write:  loginScene.write,
	adjust: loginScene.adjust,
	use: func(s *session) {
		s.run("zyre chat --autostart on --name erin && chmod u+r .config/autostart/* && cat .config/autostart/*")
	},
}

// Ann has saved three attachments from Bob, and then saves another.
var attachmentScene = &scene{
	write: func(s *session) {
		for range 3 {
			receiveAttachment(s)
		}
	},
	use: func(s *session) {
		receiveAttachment(s)
		s.run("echo $(grep -ac 'sha256=[0-9a-f]\\{64\\}' d/.chat-received) receipts")
	},
}

func receiveAttachment(s *session) {
	s.start("chat --name ann --state ann --inbox d --background --json")
	s.run("echo $$ >$$.txt && echo /file $$.txt >input")
	s.startUntil("chat --name bob --state= --wait 60s --json <input", `"DELIVERED".*"path"|"FAILED"`)
	s.interrupt()
	s.stop()
}
