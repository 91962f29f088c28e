package content_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// random returns a new file of that size with random content.
func random(t *testing.T, size int, seed uint64) string {
	t.Helper()
	text := make([]byte, size)
	rng := rand.NewChaCha8([32]byte{byte(seed), 1})
	rng.Read(text)
	return string(text)
}

// Ten receivers of a file get most of it from each other.
func TestTenReceiversCostFewUploads(t *testing.T) {
	long.Only(t)
	t.Parallel()
	receivers := long.Pick(4, 10)
	m := &mesh{t: t}
	text := random(t, 5_000_000, 1)
	alice := m.attach(m.node("alice"), content.Options{})
	var all []*station
	for i := range receivers {
		all = append(all, m.attach(m.node(fmt.Sprint("bob", i)), content.Options{}))
	}
	alice.must(alice.Publish(file(t, text), "films/holiday"))
	for _, s := range all {
		ev := s.until(content.Delivered, "films/holiday")
		if ev.Name != "alice" || ev.File.Size != int64(len(text)) || ev.Path != filepath.Join(s.inbox, "films", "holiday") {
			t.Errorf("%+v", ev)
		}
		if got, err := os.ReadFile(ev.Path); err != nil || string(got) != text {
			t.Errorf("%s has something else, %v", s.node.Name(), err)
		}
	}
	alice.shows("sent to all", func(st content.Stats) bool { return st.Behind == 0 && int(st.Sent) == receivers })
	st := alice.Stats()
	t.Logf("%.2f copies, %+v", float64(st.SentBytes)/float64(len(text)), st)
	if st.SentBytes >= 3*uint64(len(text)) {
		t.Errorf("%d bytes sent of a file of %d", st.SentBytes, len(text))
	}
}

func TestASecureMeshSharesFiles(t *testing.T) {
	long.Only(t)
	m := &mesh{t: t, secret: "correct horse battery staple"}
	text := random(t, 5_000_000, 3)
	alice := m.attach(m.node("alice"), content.Options{})
	var all []*station
	for _, name := range []string{"bob", "carol", "dave"} {
		all = append(all, m.attach(m.node(name), content.Options{}))
	}
	alice.must(alice.PublishReader(strings.NewReader(text), "holiday"))
	for _, s := range all {
		s.until(content.Delivered, "holiday")
		s.has("holiday", text)
	}
	if st := alice.Stats(); st.SentBytes > 2*uint64(len(text)) {
		t.Errorf("%+v", st)
	}
}

// A receiver gets the rest of a file from other receivers when its sender has left.
func TestAFileOutlivesItsSender(t *testing.T) {
	m := &mesh{t: t}
	m.node("hub")
	text := random(t, 6_000_000, 2)
	node := m.node("alice")
	alice := m.attach(node, content.Options{})
	bob := m.attach(m.node("bob"), content.Options{})
	alice.must(alice.Publish(file(t, text), "holiday"))
	bob.until(content.Delivered, "holiday")

	begun, left := make(chan struct{}), make(chan struct{})
	var once sync.Once
	carol := m.attach(m.node("carol"), content.Options{Notify: func(ev content.Event) {
		if ev.Kind == content.Progress {
			once.Do(func() { close(begun) })
			<-left
		}
	}})
	<-begun
	alice.close()
	alice.must(node.Close(t.Context()))
	close(left)
	if ev := carol.until(content.Delivered, "holiday"); ev.Name != "alice" || ev.File.Size != int64(len(text)) {
		t.Errorf("%+v", ev)
	}
	carol.has("holiday", text)
	if st := bob.Stats(); st.PassedBytes < uint64(len(text))/2 {
		t.Errorf("%+v", st)
	}
}
