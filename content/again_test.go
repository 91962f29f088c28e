package content_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

func TestTransferResumesAfterEitherEndRestarts(t *testing.T) {
	m := &mesh{t: t}
	hub := m.node("hub")
	out := t.TempDir()
	for _, name := range []string{"a", "b"} {
		if err := os.WriteFile(filepath.Join(out, name), []byte(name), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	a, b := m.node("alice"), m.node("bob")
	alice, bob := m.attach(a, content.Options{Outbox: out}), m.attach(b, content.Options{})
	bob.until(content.Delivered, "b")
	inbox := bob.inbox
	for range 2 {
		alice.close()
		if err := os.WriteFile(filepath.Join(out, "c"), []byte("c"), 0o666); err != nil {
			t.Fatal(err)
		}
		if err := os.Remove(filepath.Join(out, "a")); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		alice = m.attach(a, content.Options{Outbox: out})
		bob.close()
		bob = m.attach(b, content.Options{Inbox: inbox})
		alice.must(alice.PublishReader(strings.NewReader("z"), "z"))
		bob.becomes("b c z")
		bob.has("b", "b")
		bob.has("c", "c")
		alice.must(alice.Retract("z"))
		bob.becomes("b c")
	}
	if peers := hub.Peers(); len(peers) != 2 {
		t.Errorf("%v", peers)
	}
	bob.close()
	for {
		select {
		case ev := <-bob.events:
			if ev.Kind == content.Delivered && ev.File.Path == "b" {
				t.Errorf("what was there came again: %+v", ev)
			}
			continue
		default:
		}
		return
	}
}

func TestPartialFileResumesFromAnotherPublisher(t *testing.T) {
	m := &mesh{t: t}
	text := strings.Repeat("0123456789", 1_000_000)
	first := memstore.New(memstore.Options{})
	if err := first.Put("big", []byte(text), time.Unix(1_600_000_000, 0)); err != nil {
		t.Fatal(err)
	}
	server, err := filemq.Serve(t.Context(), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: &dying{Source: first, after: 6_000_000}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close(context.Background()) })
	bob := m.attach(m.node("bob"), content.Options{})
	m.headers = map[string]string{content.Header: "tcp://" + server.Addr().String()}
	ill := m.node("ill")
	m.headers = nil
	// The credit determines the length of chunks, so the last readable one may end up to
	// one chunk earlier.
	for ev := bob.until(content.Progress, "big"); ev.Offset <= 6_000_000-engine.DefaultChunk; {
		ev = bob.until(content.Progress, "big")
	}
	bob.close()
	bob.must(ill.Close(context.Background())) // and the peer does not return
	bob = m.attach(bob.node, content.Options{Inbox: bob.inbox})
	alice := m.attach(m.node("alice"), content.Options{})
	alice.must(alice.Publish(file(t, text), "big"))
	ev := bob.until(content.Delivered, "big")
	if ev.Name != "alice" || ev.Offset < 5_000_000 {
		t.Errorf("from %s, continued at byte %d", ev.Name, ev.Offset)
	}
	bob.has("big", text)
}

// dying is a source whose files can't be read to the end.
type dying struct {
	filemq.Source
	after int64
}

func (d *dying) Open(ctx context.Context, path string) (filemq.Content, error) {
	c, err := d.Source.Open(ctx, path)
	return &dead{c, d.after}, err
}

type dead struct {
	filemq.Content
	after int64
}

func (d *dead) ReadAt(p []byte, off int64) (int, error) {
	if off+int64(len(p)) > d.after {
		return 0, errors.New("bad disk")
	}
	return d.Content.ReadAt(p, off)
}
