//go:build long

package windows

import (
	"crypto/rand"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestDemo(t *testing.T) {
	m := newMesh(t)
	if out := m.run(windows, "demo"); !strings.Contains(out, "Next steps") {
		t.Errorf("the demo has not reached its end:\n%s", out)
	}
}

func TestMessages(t *testing.T) {
	talk := func(m *mesh, a, b system) {
		ann := m.join(a, "listen", "--name=ann", "--group=CHAT")
		m.start(b, "whisper", "ann", "grüß dich", "--name=bob", wait).Finish()
		ann.Expect(fields{"type": "WHISPER", "name": "bob", "frames": []string{"grüß dich"}})
		ann.Expect(fields{"type": "EXIT", "reason": "goodbye"})
		m.start(b, "shout", "CHAT", "*", wait).Finish()
		ann.Expect(fields{"type": "SHOUT", "group": "CHAT", "frames": []string{"*"}})
		ann.Signal(os.Interrupt)
		ann.Finish()
	}
	t.Parallel()
	t.Run("open", func(t *testing.T) { bothWays(t, talk) })
	t.Run("encrypted", func(t *testing.T) {
		bothWays(t, func(m *mesh, a, b system) {
			m.write("secret", []byte(rand.Text()+"\r\n"))
			m.flags = append(m.flags, "--secret-file=secret")
			talk(m, a, b)
		})
	})
}

// serve starts a service. It runs a job on Windows, and a line of the shell on Linux.
func (m *mesh) serve(on system, name string, job []string, line string) *process {
	m.Helper()
	if on == linux {
		job = []string{"sh", "-c", line}
	}
	return m.join(on, slices.Concat([]string{"serve", name, "--"}, job)...)
}

func TestServe(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		upper := m.serve(a, "upper", job("upper"), "tr a-z A-Z")
		m.start(b, "call", "upper", "hello", wait).Finish(fields{"type": "ANSWER", "text": "HELLO", "peer": upper.ID})
		m.serve(a, "broken", job("exit", "3"), "exit 3")
		m.start(b, "call", "broken", wait).Expect(fields{"type": "FAILED", "code": 500})
	})
}

func TestMap(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		keeper := m.join(a, "map", "keep", "lobby", "--file=lobby.map")
		watcher := m.join(a, "map", "watch", "lobby")
		watcher.Expect(fields{"type": "READY"}) // the map is open
		// These commands wait only briefly for beacons.
		m.start(b, "map", "set", "lobby", "color", "blue", "--peer", keeper.Endpoint).Finish()
		watcher.Expect(fields{"type": "SET", "key": "color", "value": "blue"})
		watcher.Signal(os.Interrupt)
		watcher.Finish()
		m.start(b, "map", "get", "lobby", "color", "--peer", keeper.Endpoint).Finish(fields{"value": "blue"})

		// After all members have left, the other system reads the entry from the file.
		keeper.Signal(os.Interrupt)
		keeper.Finish()
		m.join(b, "map", "keep", "lobby", "--file=lobby.map")
		m.join(a, "map", "watch", "lobby").Expect(fields{"key": "color", "value": "blue"})
	})
}

func TestLetters(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		m.start(a, "post", "@print", "one", "--box=ann.db", "--wait=1ms").Finish(fields{"state": "waiting"})
		bob := m.join(b, "inbox", "--service=print", "--box=bob.db")
		m.start(a, "post", "@print", "two", "--box=ann.db", wait).Finish(fields{"state": "done"})
		for _, want := range []string{"one", "two"} {
			if got := bob.Expect(fields{"type": "LETTER"}); got["text"] != want {
				m.Errorf("got %v, want %q", got, want)
			}
		}
	})
}

func TestLease(t *testing.T) {
	m := newMesh(t)
	one := m.join(windows, "lease", "vote", "job", "--file=one")
	two := m.join(linux, "lease", "vote", "job", "--file=two")
	absent := strings.Repeat("3", 32) // so a quorum needs both systems
	hold := []string{"lease", "hold", "job", "--voter", one.ID, "--voter", two.ID, "--voter", absent, "--"}

	first := m.start(linux, slices.Concat(hold, []string{"true"})...)
	before, _ := first.Expect(fields{"type": "HOLD"})["epoch"].(float64)
	second := m.start(windows, slices.Concat(hold, job("exit", "7"))...)
	first.Finish()
	after, _ := second.Expect(fields{"type": "HOLD"})["epoch"].(float64)
	if before < 1 || after <= before {
		t.Errorf("epoch %v follows %v", after, before)
	}
	second.exit(7)
}

func TestLogRotation(t *testing.T) {
	m := newMesh(t)
	collector := m.join(windows, "log", "collect", "--db=mesh.db")
	knows := func(db, node string) bool {
		out, _ := m.command(windows, "log", "query", "--json", "--db", db).Output() // the file may be missing
		return strings.Contains(string(out), `"name":"`+node+`"`)
	}
	m.join(linux, "listen", "--name=ann")
	m.await("ann is in the log", func() bool { return knows("mesh.db", "ann") })
	m.run(windows, "log", "rotate", "--db=mesh.db", "monday.db")
	m.join(linux, "listen", "--name=bob")
	m.await("bob is in the new log", func() bool { return knows("mesh.db", "bob") })
	if !knows("monday.db", "ann") || knows("monday.db", "bob") {
		t.Errorf("the old log should know ann only:\n%s", m.run(windows, "log", "query", "--db=monday.db"))
	}
	collector.Signal(os.Interrupt)
	collector.Finish(fields{"type": "COLLECTED", "lost": 0})
}
