package content_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestPublishedFilesReachAllPeers(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	bob := m.attach(m.node("bob"), content.Options{})
	text := strings.Repeat("holiday ", 100_000)
	alice.must(alice.Publish(file(t, text), "films/holiday"))
	ev := bob.until(content.Delivered, "films/holiday")
	if ev.Peer != alice.node.ID() || ev.Name != "alice" || ev.File.Size != int64(len(text)) || ev.File.SHA256.IsZero() ||
		ev.Path != filepath.Join(bob.inbox, "films", "holiday") || ev.Group != "" {
		t.Errorf("%+v", ev)
	}
	bob.has("films/holiday", text)
	if sent := alice.until(content.Sent, "films/holiday"); sent.File.Size != int64(len(text)) || sent.Peer != bob.node.ID() {
		t.Errorf("%+v", sent)
	}

	bob.must(bob.PublishReader(strings.NewReader("from bob"), "note"))
	if ev := alice.until(content.Delivered, "note"); ev.Name != "bob" {
		t.Errorf("%+v", ev)
	}
	alice.has("note", "from bob")

	carol := m.attach(m.node("carol"), content.Options{}) // joins late
	for range 2 {
		select {
		case ev := <-carol.events:
			for ev.Kind == content.Progress {
				ev = <-carol.events
			}
			if ev.Kind != content.Delivered {
				t.Errorf("%+v", ev)
			}
		case <-time.After(waitTimeout):
			t.Fatal("carol gets nothing")
		}
	}
	carol.has("films/holiday", text)
	carol.has("note", "from bob")

	alice.must(alice.Retract("films/holiday"))
	bob.until(content.Retracted, "films/holiday")
	carol.until(content.Retracted, "films/holiday")
	bob.lacks("films/holiday")
	carol.has("note", "from bob")
}

func TestGroupFilesReachGroupMembers(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	bob := m.attach(m.node("bob", "A/B *"), content.Options{})
	carol := m.attach(m.node("carol"), content.Options{})
	alice.must(alice.PublishTo("A/B *", file(t, "secret"), "plan"))
	alice.must(alice.Publish(file(t, "open"), "plan"))
	if ev := bob.until(content.Delivered, "plan"); ev.Group == "" {
		ev = bob.until(content.Delivered, "plan")
		if ev.Group != "A/B *" || ev.Path != filepath.Join(bob.inbox, "@A%2FB%20%2A", "plan") {
			t.Errorf("%+v", ev)
		}
	} else {
		bob.until(content.Delivered, "plan")
	}
	bob.has("@A%2FB%20%2A/plan", "secret")
	bob.has("plan", "open")
	carol.until(content.Delivered, "plan")
	carol.lacks("@A%2FB%20%2A")

	carol.must(carol.node.Join("A/B *")) // carol is a member from now on
	if ev := carol.until(content.Delivered, "plan"); ev.Group != "A/B *" {
		t.Errorf("%+v", ev)
	}
	alice.must(alice.RetractFrom("A/B *", "plan"))
	carol.until(content.Retracted, "plan")
	carol.has("plan", "open")
}

func TestOutboxDirectoryIsPublished(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	out := t.TempDir()
	put := func(name, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(filepath.Join(out, name)), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(out, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	put("a/b", "first")
	alice := m.attach(m.node("alice"), content.Options{Outbox: out})
	bob := m.attach(m.node("bob", "G"), content.Options{})
	bob.until(content.Delivered, "a/b")
	put("a/b", "later")
	bob.until(content.Delivered, "a/b")
	bob.has("a/b", "later")
	put("@G/c", "for G")
	if ev := bob.until(content.Delivered, "c"); ev.Group != "G" {
		t.Errorf("%+v", ev)
	}
	if err := os.Remove(filepath.Join(out, "a", "b")); err != nil {
		t.Fatal(err)
	}
	bob.until(content.Retracted, "a/b")
	bob.has("@G/c", "for G")
	alice.lacks("@G/c")
}

func TestASecureMesh(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t, secret: "five words that nobody knows"}
	alice := m.attach(m.node("alice"), content.Options{})
	bob := m.attach(m.node("bob"), content.Options{})
	alice.must(alice.Publish(file(t, "in private"), "note"))
	if ev := bob.until(content.Delivered, "note"); ev.Name != "alice" {
		t.Errorf("%+v", ev)
	}
	bob.has("note", "in private")
	if ev := alice.until(content.Sent, "note"); ev.Name != "bob" || ev.Peer != bob.node.ID() {
		t.Errorf("%+v", ev)
	}
}

func TestPublishErrors(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	path := file(t, "x")
	for name, c := range map[string]struct {
		err, want error
	}{
		"no file":      {alice.Publish(filepath.Join(t.TempDir(), "nothing"), "x"), fs.ErrNotExist},
		"a bad name":   {alice.Publish(path, "../x"), engine.ErrName},
		"a group's":    {alice.Publish(path, "@G/x"), engine.ErrName},
		"hidden":       {alice.PublishReader(strings.NewReader(""), ".x"), engine.ErrName},
		"no group":     {alice.PublishTo(strings.Repeat("g", 256), path, "x"), zyre.ErrInvalidGroup},
		"never was it": {alice.Retract("never"), nil},
	} {
		if !errors.Is(c.err, c.want) {
			t.Errorf("%s: %v, want %v", name, c.err, c.want)
		}
	}
	alice.close()
	if err := alice.Publish(path, "x"); !errors.Is(err, content.ErrClosed) && !errors.Is(err, fs.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
	if _, err := content.Attach(alice.node, content.Options{Inbox: filepath.Join(t.TempDir(), "nothing")}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an inbox that is not there: %v", err)
	}
}
