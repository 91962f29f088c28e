package content_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func (s *station) path(name string) string { return filepath.Join(s.inbox, filepath.FromSlash(name)) }

// edit changes a file of the inbox in place, and restores its time.
func (s *station) edit(name, text string) {
	s.t.Helper()
	info, err := os.Stat(s.path(name))
	s.must(err)
	s.must(os.WriteFile(s.path(name), []byte(text), 0o666))
	s.must(os.Chtimes(s.path(name), info.ModTime(), info.ModTime()))
}

// send publishes a text, and waits for an event of it at the receiver.
func (s *station) send(to *station, name, text string, kind content.Kind) content.Event {
	s.t.Helper()
	s.must(s.PublishReader(strings.NewReader(text), name))
	return to.until(kind, name)
}

// refuses waits until the station has refused to replace or delete a changed file.
func (s *station) refuses(name string, deletion bool) {
	s.t.Helper()
	ev := s.until(content.Failed, name)
	if !strings.Contains(ev.Reason, "was changed here") || !errors.Is(ev.Err, fileguard.ErrChanged) || ev.File.Deleted != deletion {
		s.t.Errorf("%+v", ev)
	}
}

func aliceAndBob(t *testing.T) (m *mesh, alice, bob *station) {
	m = &mesh{t: t}
	return m, m.attach(m.node("alice"), content.Options{}), m.attach(m.node("bob"), content.Options{})
}

// The edit keeps the size and the time. Large files arrive in pieces.
func TestANewVersionWaitsForAChangedFile(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, size := range map[string]int{"small": 100, "large": 5_000_000} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, alice, bob := aliceAndBob(t)
			mine := random(t, size, 2)
			second := random(t, size, 3)
			alice.send(bob, "plan", random(t, size, 1), content.Delivered)
			bob.edit("plan", mine)
			alice.must(alice.PublishReader(strings.NewReader(second), "plan"))
			bob.refuses("plan", false)
			alice.until(content.Failed, "plan")
			bob.has("plan", mine)

			bob.must(os.Rename(bob.path("plan"), bob.path("my plan")))
			bob.until(content.Delivered, "plan")
			bob.has("plan", second)
			alice.send(bob, "plan", "third", content.Delivered)
			bob.has("my plan", mine)
		})
	}
}

func TestOverwriteReplacesAndDeletesModifiedFiles(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	bob := m.attach(m.node("bob"), content.Options{Overwrite: true})
	alice.send(bob, "plan", "first", content.Delivered)
	bob.edit("plan", "mine!")
	alice.send(bob, "plan", "second", content.Delivered)
	bob.has("plan", "second")

	bob.edit("plan", "mine!!")
	alice.must(alice.Retract("plan"))
	bob.until(content.Retracted, "plan")
	bob.lacks("plan")

	// A file that the sender never delivered is still protected.
	bob.must(os.WriteFile(bob.path("notes"), []byte("local"), 0o666))
	alice.send(bob, "notes", "remote", content.Failed)
	bob.has("notes", "local")
}

func TestAFileIsChangedWhileItsNextVersionArrives(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, size := range map[string]int{"small": 1_000_000, "large": 20_000_000} {
		t.Run(name, func(t *testing.T) {
			m := &mesh{t: t}
			alice := m.attach(m.node("alice"), content.Options{})
			inbox := t.TempDir()
			var once sync.Once
			// Ask is called after the first check of a file, and before its content is transferred.
			bob := m.attach(m.node("bob"), content.Options{Inbox: inbox, Ask: func(_ context.Context, ev content.Event) bool {
				if ev.File.Size == int64(size) {
					once.Do(func() { alice.must(os.WriteFile(filepath.Join(inbox, "plan"), []byte("mine!"), 0o666)) })
				}
				return true
			}})
			alice.send(bob, "plan", "first", content.Delivered)
			alice.must(alice.PublishReader(strings.NewReader(random(t, size, 1)), "plan"))
			bob.refuses("plan", false)
			bob.has("plan", "mine!")
		})
	}
}

func TestRenamedDirectoryKeepsModifiedFiles(t *testing.T) {
	t.Parallel()
	_, alice, bob := aliceAndBob(t)
	alice.send(bob, "old/edited", "first", content.Delivered)
	alice.send(bob, "old/same", "first", content.Delivered)
	bob.edit("old/edited", "mine!")
	for _, name := range []string{"same", "edited"} {
		alice.send(bob, "new/"+name, "first", content.Delivered)
		alice.must(alice.Retract("old/" + name))
	}
	bob.refuses("old/edited", true)
	bob.lacks("old/same")
	bob.has("new/edited", "first")

	// The file now belongs to bob, and no file may replace its directory.
	alice.send(bob, "old", "a file", content.Failed)
	alice.must(alice.Retract("old"))
	alice.send(bob, "old/edited", "second", content.Failed)
	bob.has("old/edited", "mine!")
}

func TestChangesWhileTheReceiverIsOffline(t *testing.T) {
	t.Parallel()
	m, alice, bob := aliceAndBob(t)
	for _, name := range []string{"deleted", "replaced", "stays", "unchanged"} {
		alice.send(bob, name, "first", content.Delivered)
	}
	bob.close()
	for _, name := range []string{"deleted", "replaced", "stays"} {
		bob.edit(name, "mine!")
	}
	alice.must(alice.Retract("deleted"))
	alice.must(alice.PublishReader(strings.NewReader("second"), "replaced"))
	alice.must(alice.PublishReader(strings.NewReader("second"), "unchanged"))
	// Files are committed concurrently, so this one may arrive before the other is refused.
	arrived, arrive := context.WithTimeout(t.Context(), waitTimeout)
	defer arrive()
	bob = m.attach(bob.node, content.Options{Inbox: bob.inbox, Notify: func(ev content.Event) {
		if ev.Kind == content.Delivered && ev.File.Path == "unchanged" {
			arrive()
		}
		if ev.File.Path == "stays" {
			t.Errorf("a change by the receiver causes %+v", ev)
		}
	}})
	bob.refuses("deleted", true)
	bob.refuses("replaced", false)
	<-arrived.Done()
	bob.has("unchanged", "second")
	for _, name := range []string{"deleted", "replaced", "stays"} {
		bob.has(name, "mine!")
	}
}

func TestOfferDoesNotReplaceAModifiedFile(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	bob := m.attach(m.node("bob"), content.Options{})
	_, err := bob.node.WaitPeer(t.Context(), "alice")
	bob.must(err)
	offer := func(text string) error {
		alice.must(alice.PublishReader(strings.NewReader(text), "plan"))
		offer, err := alice.Offer(t.Context(), "plan")
		alice.must(err)
		return bob.Take(t.Context(), alice.node.ID(), offer)
	}
	bob.must(offer("first"))
	bob.edit("plan", "mine!")
	for _, text := range []string{"first", "second"} {
		if err := offer(text); !errors.Is(err, content.ErrNotTaken) {
			t.Errorf("Take of %q returns %v", text, err)
		}
		bob.refuses("plan", false)
	}
	bob.has("plan", "mine!")
}

// See testdata/README.md.
func TestReleasedInbox(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	inbox := t.TempDir()
	alice.must(os.Mkdir(filepath.Join(inbox, ".filemq"), 0o700))
	files := map[string]string{"kept": "first", "edited": "mine!", "online": "mine", "twice": "second"}
	for name, sample := range map[string]string{".senders": "v1.senders", ".filemq/journal": "v1.journal"} {
		data, err := os.ReadFile(filepath.Join("testdata", sample))
		alice.must(err)
		files[name] = string(data)
	}
	for name, text := range files {
		alice.must(os.WriteFile(filepath.Join(inbox, name), []byte(text), 0o666))
	}
	alice.must(alice.PublishReader(strings.NewReader("second"), "twice"))
	bob := m.attach(m.node("bob"), content.Options{Inbox: inbox})

	// The journal identifies only the first delivered version. The sender's announcement identifies
	// the current one.
	bob.until(content.Delivered, "twice")
	alice.send(bob, "twice", "third", content.Delivered)
	alice.send(bob, "kept", "second", content.Delivered)
	for _, name := range []string{"edited", "online"} {
		alice.must(alice.PublishReader(strings.NewReader("second"), name))
		bob.refuses(name, false)
		bob.has(name, files[name])
	}
}
