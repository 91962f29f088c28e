package content_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestFirstSenderOwnsAName(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	inbox := t.TempDir()
	if err := os.WriteFile(filepath.Join(inbox, "mine"), []byte("the owner's"), 0o666); err != nil {
		t.Fatal(err)
	}
	bob := m.attach(m.node("bob"), content.Options{Inbox: inbox})
	alice := m.attach(m.node("alice"), content.Options{})
	alice.must(alice.Publish(file(t, "alice's"), "report"))
	bob.until(content.Delivered, "report")
	mallory := m.attach(m.node("mallory"), content.Options{})
	mallory.must(mallory.Publish(file(t, "mallory's"), "report"))
	ev := bob.until(content.Failed, "report")
	if ev.Name != "mallory" || !strings.Contains(ev.Reason, "did not come from this sender") {
		t.Errorf("%+v", ev)
	}
	mallory.must(mallory.Publish(file(t, "mallory's"), "mine"))
	bob.until(content.Failed, "mine")
	mallory.must(mallory.Retract("report"))
	mallory.must(mallory.Retract("mine"))
	mallory.must(mallory.Publish(file(t, "mallory's"), "end"))
	bob.until(content.Delivered, "end")
	bob.has("report", "alice's")
	bob.has("mine", "the owner's")
	if err := os.Remove(filepath.Join(inbox, "report")); err != nil {
		t.Fatal(err)
	}
	mallory.must(mallory.Publish(file(t, "mallory's"), "report"))
	bob.until(content.Delivered, "report")
	bob.has("report", "mallory's")
}

func TestReceiveFromZeroMQGuideServers(t *testing.T) {
	m := &mesh{t: t}
	source := memstore.New(memstore.Options{})
	server, err := filemq.Serve(t.Context(), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: source}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close(context.Background()) })
	bob := m.attach(m.node("bob"), content.Options{})
	m.headers = map[string]string{content.Header: "tcp://" + server.Addr().String()}
	m.node("guide")
	m.headers = map[string]string{content.Header: "tcp://nonsense"}
	m.node("liar")
	bob.must(source.Put("a/b", []byte("text"), time.Now()))
	if ev := bob.until(content.Delivered, "a/b"); ev.Name != "guide" {
		t.Errorf("%+v", ev)
	}
	bob.has("a/b", "text")
	// A server can't put files into the directories of groups.
	bob.must(source.Put("@G/x", []byte("text"), time.Now()))
	if ev := bob.until(content.Failed, "x"); !strings.Contains(ev.Reason, "groups") {
		t.Errorf("%+v", ev)
	}
	bob.lacks("@G")
}

func TestAcceptFiltersSenders(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{})
	mallory := m.attach(m.node("mallory"), content.Options{})
	bob := m.attach(m.node("bob"), content.Options{Accept: func(p zyre.Peer) bool { return p.Name != "mallory" }})
	mallory.must(mallory.Publish(file(t, "x"), "from mallory"))
	alice.until(content.Delivered, "from mallory")
	alice.must(alice.Publish(file(t, "x"), "from alice"))
	bob.until(content.Delivered, "from alice")
	bob.becomes("from alice")
}
