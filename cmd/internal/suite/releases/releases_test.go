//go:build long && unix

package releases

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// wait gives a command enough time to find its peer on a busy machine.
const wait = "--wait=1m"

func TestMessagesBetweenReleases(t *testing.T) {
	talk := func(m *mesh, a, b string) {
		ann := m.join(a, "listen", "--name=ann", "--group=CHAT")
		m.start(b, "whisper", "ann", "grüß dich", "--name=bob", "--group=OTHER", wait).Finish()
		ann.Expect(fields{"type": "ENTER", "name": "bob"})
		ann.Expect(fields{"type": "JOIN", "group": "OTHER"})
		ann.Expect(fields{"type": "WHISPER", "frames": []string{"grüß dich"}})
		ann.Expect(fields{"type": "EXIT", "reason": "goodbye"})
		m.start(b, "shout", "CHAT", "lunch", wait).Finish()
		ann.Expect(fields{"type": "SHOUT", "group": "CHAT", "frames": []string{"lunch"}})
	}
	t.Run("open", func(t *testing.T) { bothWays(t, talk) })
	t.Run("encrypted", func(t *testing.T) {
		bothWays(t, func(m *mesh, a, b string) {
			m.encrypt()
			talk(m, a, b)
		})
	})
}

// TestPassphrasesBetweenReleases has two nodes whose files contain the same words in different bytes.
func TestPassphrasesBetweenReleases(t *testing.T) {
	const words = "gravel tulip orbit maple shiver"
	for name, other := range map[string]string{"normal form": words, "extra blanks": " " + words} {
		t.Run(name, func(t *testing.T) {
			bothWays(t, func(m *mesh, a, b string) {
				m.encrypt()
				m.write("secret", []byte("\ufeff"+words))
				ann := m.join(a, "listen", "--name=ann")
				m.write("secret", []byte(other))
				m.start(b, "whisper", "ann", "hello", wait).Finish()
				ann.Expect(fields{"type": "WHISPER", "frames": []string{"hello"}})
			})
		})
	}
}

func TestGossipBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		hub := fmt.Sprint("tcp://127.0.0.1:", hosttest.FreePort(m))
		host := m.keep(a, "listen", "--gossip-bind="+hub)
		m.flags = append(m.flags, "--gossip-connect="+hub)
		ann := m.keep(b, "listen", "--name=ann")
		ann.Expect(fields{"type": "ENTER", "peer": host.ID})
		for _, sender := range []string{a, b} {
			m.start(sender, "whisper", "ann", sender, wait).Finish()
			ann.Expect(fields{"type": "WHISPER", "frames": []string{sender}})
		}
	})
}

func TestChatsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		ann := m.join(a, "chat", "--name=ann", "--inbox=inbox", wait)
		bob := m.join(b, "chat", "--name=bob", wait)
		m.write("plan.txt", []byte("draft"))
		fmt.Fprint(bob.In, "one\ntwo\n")
		for _, want := range []string{"one", "two"} {
			if got := ann.Expect(fields{"type": "SHOUT"}); !got.Has(fields{"name": "bob", "frames": []string{want}}) {
				m.Errorf("got %v, want only %q", got, want)
			}
		}
		// Whispers are stored and forwarded separately, so one could overtake the messages above.
		fmt.Fprintln(bob.In, "/w ann psst")
		if got := ann.Expect(fields{"type": "WHISPER"}); !got.Has(fields{"frames": []string{"psst"}}) {
			m.Errorf("got %v, want only the whisper", got)
		}
		fmt.Fprintln(bob.In, "/file plan.txt")
		ann.Expect(fields{"type": "DELIVERED"})
	})
}

func TestCallsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		upper := m.join(a, "serve", "upper", "--", "tr", "a-z", "A-Z")
		m.start(b, "call", "upper", "hello", wait).Finish(fields{"type": "ANSWER", "text": "HELLO", "peer": upper.ID})
		m.join(a, "serve", "broken", "--", "false")
		m.start(b, "call", "broken", wait).Expect(fields{"type": "FAILED", "code": 500})
		each := m.start(b, "call", "upper", "--each", wait)
		fmt.Fprintln(each.In, "job")
		each.Expect(fields{"type": "ANSWER", "input": "job", "text": "JOB", "peer": upper.ID})
	})
}

func TestMapsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.join(a, "map", "keep", "lobby")
		first := m.join(a, "map", "watch", "lobby")
		first.Expect(fields{"type": "READY"}) // the map is open
		m.start(b, "map", "set", "lobby", "color", "blue").Finish()
		first.Expect(fields{"type": "SET", "key": "color", "value": "blue"})
		// The writer has left, so a newcomer gets the entry from the other program.
		second := m.join(b, "map", "watch", "lobby")
		second.Expect(fields{"key": "color", "value": "blue"})
		m.start(a, "map", "del", "lobby", "color").Finish()
		second.Expect(fields{"type": "DELETE", "key": "color"})
	})
}

// TestReservedStampsBetweenReleases has a replica that runs a, and commands that run b. A call stands in for an
// attempt that a frozen replica executes late, with the stamp that was reserved a minute ago.
func TestReservedStampsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.join(a, "map", "keep", "lobby")
		watcher := m.keep(b, "map", "watch", "lobby")
		watcher.Expect(fields{"type": "READY"}) // the map is open
		m.start(b, "map", "set", "lobby", "color", "blue").Finish()
		watcher.Expect(fields{"type": "SET", "key": "color", "value": "blue"})
		reserved := time.Now().Add(-time.Minute).UnixMilli()
		for i, key := range []string{"color", "size"} {
			caller := fmt.Sprintf("%032d", i+1) // a stamp is valid only for the caller that it names
			m.write(key+".id", []byte(caller+"\n"))
			request := fmt.Sprintf("ZKV1 SET %s\nstamp: %012x0000-%s\ntime: %d\n\nlate", key, reserved, caller, reserved)
			m.start(b, "call", "map/lobby.write", request, "--id-file="+key+".id", wait).Finish()
		}
		if got := watcher.Expect(fields{"type": "SET"}); !got.Has(fields{"key": "size", "value": "late"}) {
			m.Errorf("got %v, want only the late write to a key without a newer value", got)
		}
	})
}

func TestLettersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		for _, text := range []string{"one", "two"} {
			m.start(a, "post", "@print", text, "--box=ann.db", "--wait=1ms").Finish(fields{"state": "waiting"})
		}
		bob := m.join(b, "inbox", "--service=print", "--box=bob.db")
		m.start(a, "post", "@print", "three", "--box=ann.db", wait).Finish(fields{"state": "done"})
		// The sender upgrades, or stays current, and keeps its box.
		m.start(current, "post", "@print", "four", "--box=ann.db", wait).Finish(fields{"state": "done"})
		for _, want := range []string{"one", "two", "three", "four"} {
			if got := bob.Expect(fields{"type": "LETTER"}); got["text"] != want {
				m.Errorf("got %v, want %q", got, want)
			}
		}
	})
}

// A device can fall back to the release, and upgrade again.
func TestTheReleaseUsesACompactedBox(t *testing.T) {
	withRelease(t, useCompactedBox)
}

func useCompactedBox(m *mesh, old string) {
	const count = 10_000
	t := m.T
	path := filepath.Join(m.dir, "ann.db")
	m.start(old, "post", "@print", "queued", "--box=ann.db", "--wait=1ms").Finish(fields{"state": "waiting"})
	check.NoError(t, sqlitefile.Exec(path, fmt.Sprintf(`WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < %d)
		INSERT INTO letters(key, chain, peer, service, posted, expires, state, size)
		SELECT hex(zeroblob(16)) || '-' || i, chain, peer, service, posted, expires, 'done', 1 FROM n, letters WHERE seq = 1`, count)))
	check.NoError(t, boxfile.Use(t.Context(), path, func(f *boxfile.File) error { return f.Compact(t.Context()) }))
	if size := check.Must(os.Stat(path)).Size(); size > 1<<20 {
		t.Errorf("the box has %d bytes", size)
	}
	bob := m.join(current, "inbox", "--service=print", "--box=bob.db")
	m.start(old, "post", "@print", "fallback", "--box=ann.db", wait).Finish(fields{"state": "done"})
	m.start(current, "post", "@print", "upgraded", "--box=ann.db", wait).Finish(fields{"state": "done"})
	for _, want := range []string{"queued", "fallback", "upgraded"} {
		if got := bob.Expect(fields{"type": "LETTER"}); got["text"] != want {
			m.Errorf("got %v, want %q", got, want)
		}
	}
	listed := check.Must(m.command(current, "letters", "ls", "--all", "--json", "--box=ann.db").Output())
	if got := bytes.Count(listed, []byte(`"state":"done"`)); got != count+3 {
		t.Errorf("%d letters are listed as delivered, want %d", got, count+3)
	}
}

func TestLeaseBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		one := m.join(a, "lease", "vote", "job", "--file=one")
		two := m.join(b, "lease", "vote", "job", "--file=two")
		absent := strings.Repeat("3", 32) // so a quorum needs both programs
		hold := []string{"lease", "hold", "job", "--voter", one.ID, "--voter", two.ID, "--voter", absent, "--"}
		// The first job outlasts a promise, so it needs renewals. The second fails if it starts early.
		first := m.start(a, slices.Concat(hold, []string{"sh", "-c", "sleep 6 && touch ended"})...)
		before, _ := first.Expect(fields{"type": "HOLD"})["epoch"].(float64)
		second := m.start(b, slices.Concat(hold, []string{"test", "-e", "ended"})...)
		first.Finish()
		after, _ := second.Expect(fields{"type": "HOLD"})["epoch"].(float64)
		second.Finish()
		if before < 1 || after <= before {
			m.Errorf("epoch %v follows %v", after, before)
		}
	})
}

func TestFilesBetweenReleases(t *testing.T) { bothWays(t, sendFiles) }

// sendFiles publishes files with a, to one receiver of each program.
func sendFiles(m *mesh, a, b string) {
	inboxes := map[string]*hosttest.Process{
		"one": m.join(a, "receive", "one"),
		"two": m.join(b, "receive", "two"),
	}
	for name, size := range map[string]int{"small": 100, "large": 20<<20 + 1} {
		data := make([]byte, size)
		rand.Read(data)
		m.write(name, data)
		m.start(a, "publish", name, "--stay")
		for dir, receiver := range inboxes {
			receiver.Expect(fields{"type": "DELIVERED"})
			if got, err := os.ReadFile(filepath.Join(m.dir, dir, name)); err != nil || !bytes.Equal(got, data) {
				m.Errorf("%s/%s differs, and has %d of %d bytes: %v", dir, name, len(got), size, err)
			}
		}
	}
}

// TestDeltaUpdatesBetweenReleases has a publisher that runs a, and a receiver that runs b.
func TestDeltaUpdatesBetweenReleases(t *testing.T) {
	for _, flag := range []string{"--archive", "--mirror"} {
		t.Run(flag, func(t *testing.T) {
			bothWays(t, func(m *mesh, a, b string) {
				m.startInbox(b)
				check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "app"), 0o700))
				publish := func(data []byte) (sent int) {
					m.write("app/image", data)
					p := m.start(a, "publish", "app", flag, "--expect=nas", wait)
					sentBytes := p.Expect(fields{"type": "DONE"})["sent_bytes"].(float64)
					p.Finish()
					m.expectFile("inbox/app/image", string(data))
					return int(sentBytes)
				}
				data := make([]byte, 5<<20)
				rand.Read(data)
				check.Equal(m.T, "the bytes of the first version", publish(data), len(data))
				if sent := publish(slices.Insert(data, len(data)/2, 1)); sent > len(data)/10 {
					m.Errorf("an inserted byte costs %d bytes", sent)
				}
			})
		})
	}
}

func TestLogBetweenReleases(t *testing.T) { bothWays(t, collectLog) }

// collectLog runs a collector with a, and a node that reports to it with b.
func collectLog(m *mesh, a, b string) {
	collector := m.join(a, "log", "tail", "--history")
	reporter := m.join(b, "listen", "--name=bob")
	collector.Expect(fields{"event": "ENTER", "node": reporter.ID, "name": "bob", "peer": collector.ID})
	guest := m.join(a, "listen", "--group=CHAT")
	collector.Expect(fields{"event": "JOIN", "node": reporter.ID, "peer": guest.ID, "group": "CHAT"})
}

func TestLogWriteBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		collector := m.join(a, "log", "collect", "--db=log.db")
		tail := m.join(a, "log", "tail")
		m.start(b, "log", "write", "pump started", wait).Finish()
		tail.Expect(fields{"text": "pump started"})
		m.start(b, "log", "write", "pump stopped", "--require-store", wait).Finish()
		hosttest.Start(m.T, m.command(a, "log", "export", "--db=log.db")).Finish(fields{"text": "pump stopped"})
		collector.Signal(os.Interrupt)
		collector.Finish()
		export := hosttest.Start(m.T, m.command(a, "log", "export", "--db=log.db"))
		export.Finish(fields{"text": "pump started"}, fields{"text": "pump stopped"})
	})
}

// TestLateLinesBetweenReleases has a collector that runs a, and a writer that runs b.
func TestLateLinesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.join(a, "log", "collect", "--db=log.db")
		line := fmt.Sprintf(`{"time":%q,"msg":"pump started"}`, time.Now().Add(-72*time.Hour).Format(time.RFC3339))
		m.start(b, "log", "write", line, "--parse", "--original-time", wait).Finish()
		export := m.command(a, "log", "export", "--db=log.db", "--since=96h", "--until=48h")
		hosttest.Start(m.T, export).Finish(fields{"text": "pump started"})
	})
}
