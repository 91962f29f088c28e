package content_test

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
)

// shows waits until ok accepts the counters.
func (s *station) shows(what string, ok func(content.Stats) bool) {
	s.t.Helper()
	timeout := time.After(waitTimeout)
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !ok(s.Stats()) {
		select {
		case <-tick.C:
		case <-timeout:
			s.t.Fatalf("%s: not %s: %+v", s.node.Name(), what, s.Stats())
		}
	}
}

// Everything that was sent is delivered, even if the sender leaves immediately.
func TestSentFilesAreDeliveredAfterTheSenderLeaves(t *testing.T) {
	m := &mesh{t: t}
	text := strings.Repeat("parting ", 500_000)
	bob := m.attach(m.node("bob"), content.Options{})
	for _, name := range []string{"first", "second"} {
		node := m.node("alice " + name)
		alice := m.attach(node, content.Options{})
		if st := alice.Stats(); st != (content.Stats{}) {
			t.Errorf("before anything: %+v", st)
		}
		alice.must(alice.Publish(file(t, text+name), name))
		alice.shows("sent", func(st content.Stats) bool {
			return st.Files == 1 && st.Clients == 1 && st.Sent == 1 && st.Behind == 0
		})
		if st := alice.Stats(); st.SentBytes != uint64(len(text+name)) || st.Had != 0 {
			t.Errorf("%+v", st)
		}
		alice.close()
		alice.must(node.Close(t.Context()))
		bob.until(content.Delivered, name)
		bob.has(name, text+name)
	}
}

func TestStatsCountExistingFiles(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	a := m.node("alice")
	bob := m.attach(m.node("bob"), content.Options{})
	path := file(t, "again")
	alice := m.attach(a, content.Options{})
	alice.must(alice.Publish(path, "note"))
	bob.until(content.Delivered, "note")
	alice.close()
	alice = m.attach(a, content.Options{})
	alice.must(alice.Publish(path, "note"))
	alice.shows("there already", func(st content.Stats) bool { return st.Had == 1 && st.Sent == 0 && st.Behind == 0 })
}
