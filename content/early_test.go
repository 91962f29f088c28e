package content_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// slowDigest makes a Content compute no digest of a large file before release is called. begun
// receives a value when hashing of a file is about to start.
func slowDigest(t *testing.T, s *station) (begun chan struct{}, release func()) {
	t.Helper()
	ctx, release := context.WithCancel(t.Context())
	begun = make(chan struct{}, 9)
	s.must(content.OpenOutbox(s.Content, func(ended func(filemq.SHA256)) func(filemq.SHA256) {
		begun <- struct{}{}
		<-ctx.Done()
		return ended
	}))
	return begun, release
}

// Receivers get a large file while it is still being read for its digest. It gets its name
// when the digest is known.
func TestALargeFileIsSentBeforeItsDigestIsKnown(t *testing.T) {
	m := &mesh{t: t}
	text := random(t, 5_000_000, 4)
	alice := m.attach(m.node("alice"), content.Options{})
	_, release := slowDigest(t, alice)
	bob, carol := m.attach(m.node("bob"), content.Options{}), m.attach(m.node("carol"), content.Options{})
	alice.must(alice.Publish(file(t, text), "film"))
	alice.shows("sent to both", func(st content.Stats) bool { return st.SentBytes+st.SharedBytes == 2*uint64(len(text)) })
	bob.lacks("film")
	carol.lacks("film")
	if st := alice.Stats(); st.Files != 0 {
		t.Errorf("%+v", st)
	}
	release()
	for _, s := range []*station{bob, carol} {
		if ev := s.until(content.Delivered, "film"); ev.Name != "alice" || ev.File.SHA256.IsZero() {
			t.Errorf("%+v", ev)
		}
		s.has("film", text)
	}
	if st := alice.Stats(); st.SentBytes >= 2*uint64(len(text)) {
		t.Errorf("the receivers got nothing from each other: %+v", st)
	}

	// A receiver that comes later gets it too, and those that have it do not get it again.
	dave := m.attach(m.node("dave"), content.Options{})
	dave.until(content.Delivered, "film")
	dave.has("film", text)
}

// Data that arrived before the digest was known is reused after both ends restart.
func TestEarlyDownloadResumes(t *testing.T) {
	m := &mesh{t: t}
	m.node("hub")
	path := file(t, random(t, 6_000_000, 5))
	alice, bob := m.attach(m.node("alice"), content.Options{}), m.attach(m.node("bob"), content.Options{})
	_, release := slowDigest(t, alice)
	alice.must(alice.Publish(path, "film"))
	alice.shows("sent", func(st content.Stats) bool { return st.SentBytes == 6_000_000 && st.SharedBytes == 0 })
	bob.close()
	release()
	alice.close()

	bob = m.attach(bob.node, content.Options{Inbox: bob.inbox})
	alice = m.attach(alice.node, content.Options{})
	alice.must(alice.Publish(path, "film"))
	bob.until(content.Delivered, "film")
	alice.shows("sent", func(st content.Stats) bool { return st.Sent == 1 })
	if st := alice.Stats(); st.SentBytes > 1_000_000 {
		t.Errorf("%+v", st)
	}
}

// A file that changes while it is read arrives in its final version.
func TestAnEarlyFileMayChange(t *testing.T) {
	m := &mesh{t: t}
	before, after := random(t, 5_000_000, 6), random(t, 5_000_000, 7)
	path := file(t, before)
	alice, bob := m.attach(m.node("alice"), content.Options{}), m.attach(m.node("bob"), content.Options{})
	begun, release := slowDigest(t, alice)
	alice.must(alice.Publish(path, "film"))
	<-begun
	alice.shows("sent", func(st content.Stats) bool { return st.SentBytes > 1_000_000 })
	alice.must(os.WriteFile(path, []byte(after), 0o666))
	release()
	bob.until(content.Delivered, "film")
	bob.has("film", after)
}

// The server skips the file once its digest is known, so an early download would never end.
func TestAnInstalledFileIsNotFetchedEarly(t *testing.T) {
	m := &mesh{t: t}
	m.node("hub")
	path := file(t, random(t, 5_000_000, 8))
	var gated content.Options
	hooks.Of(&gated).HasGate = true
	alice, bob := m.attach(m.node("alice"), content.Options{}), m.attach(m.node("bob"), gated)
	inbox := hooks.Of(bob.Content).Inbox
	inbox.SetGate(hooks.Gate{
		Admit:   func(context.Context, *hooks.Arrival) error { return nil },
		Outcome: func(hooks.File) (bool, bool) { return true, false },
	})
	alice.must(alice.Publish(path, "film"))
	installed := hooks.File{Name: "film", SHA256: bob.until(content.Delivered, "film").File.SHA256.String()}
	alice.close()
	bob.must(os.Remove(filepath.Join(bob.inbox, "film")))

	alice = m.attach(alice.node, content.Options{})
	alice.must(alice.Publish(file(t, "text"), "before"))
	bob.until(content.Delivered, "before")
	alice.must(alice.Publish(path, "film"))
	alice.shows("skipped", func(st content.Stats) bool { return st.Had == 1 })
	alice.must(alice.Publish(file(t, "text"), "after"))
	bob.until(content.Delivered, "after")
	bob.must(inbox.CheckLatest(installed))
}
