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
	if out := m.run(windows, "demo"); !strings.Contains(out, "That was it") {
		t.Errorf("the demo has not reached its end:\n%s", out)
	}
}

func TestMessages(t *testing.T) {
	talk := func(m *mesh, a, b system) {
		ann := m.join(a, "listen", "--name=ann", "--group=CHAT")
		m.start(b, "whisper", "ann", "grüß dich", "--name=bob", wait).finish()
		ann.expect(fields{"type": "WHISPER", "name": "bob", "frames": []string{"grüß dich"}})
		ann.expect(fields{"type": "EXIT", "reason": "goodbye"})
		m.start(b, "shout", "CHAT", "*", wait).finish()
		ann.expect(fields{"type": "SHOUT", "group": "CHAT", "frames": []string{"*"}})
		ann.signal(os.Interrupt)
		ann.finish()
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
		m.start(b, "call", "upper", "hello", wait).finish(fields{"type": "ANSWER", "text": "HELLO", "peer": upper.id})
		m.serve(a, "broken", job("exit", "3"), "exit 3")
		m.start(b, "call", "broken", wait).expect(fields{"type": "FAILED", "code": 500})
	})
}

func TestMap(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		keeper := m.join(a, "map", "keep", "lobby", "--file=lobby.map")
		watcher := m.join(a, "map", "watch", "lobby")
		watcher.expect(fields{"type": "READY"}) // the map is open
		// These commands wait only briefly for beacons.
		m.start(b, "map", "set", "lobby", "color", "blue", "--peer", keeper.endpoint).finish()
		watcher.expect(fields{"type": "SET", "key": "color", "value": "blue"})
		watcher.signal(os.Interrupt)
		watcher.finish()
		m.start(b, "map", "get", "lobby", "color", "--peer", keeper.endpoint).finish(fields{"value": "blue"})

		// After all members have left, the other system reads the entry from the file.
		keeper.signal(os.Interrupt)
		keeper.finish()
		m.join(b, "map", "keep", "lobby", "--file=lobby.map")
		m.join(a, "map", "watch", "lobby").expect(fields{"key": "color", "value": "blue"})
	})
}

func TestLetters(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		m.start(a, "post", "@print", "one", "--box=ann.db", "--wait=1ms").finish(fields{"state": "waiting"})
		bob := m.join(b, "inbox", "--service=print", "--box=bob.db")
		m.start(a, "post", "@print", "two", "--box=ann.db", wait).finish(fields{"state": "done"})
		for _, want := range []string{"one", "two"} {
			if got := bob.expect(fields{"type": "LETTER"}); got["text"] != want {
				m.Errorf("got %v, want %q", got, want)
			}
		}
	})
}

func TestLease(t *testing.T) {
	m := newMesh(t)
	one := m.join(windows, "lease", "vote", "job", "--file=one")
	two := m.join(linux, "lease", "vote", "job", "--file=two")
	absent := strings.Repeat("3", 32) // so a majority needs both systems
	hold := []string{"lease", "hold", "job", "--voter", one.id, "--voter", two.id, "--voter", absent, "--"}

	first := m.start(linux, slices.Concat(hold, []string{"true"})...)
	before, _ := first.expect(fields{"type": "HOLD"})["epoch"].(float64)
	second := m.start(windows, slices.Concat(hold, job("exit", "7"))...)
	first.finish()
	after, _ := second.expect(fields{"type": "HOLD"})["epoch"].(float64)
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
	collector.signal(os.Interrupt)
	collector.finish(fields{"type": "COLLECTED", "lost": 0})
}
