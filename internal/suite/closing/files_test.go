//go:build long

package closing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func writeFile(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "plan.txt")
	return check.Must(path, os.WriteFile(path, []byte("draft"), 0o600))
}

func openContent(t *testing.T, hook func()) instance {
	nodes := zyretest.Mesh(t, 2)
	path := writeFile(t)
	other := check.Must(content.Attach(nodes[1], content.Options{}))
	meshtest.Close(t, other)
	c := check.Must(content.Attach(nodes[0], content.Options{Inbox: t.TempDir(), Notify: func(content.Event) { hook() }}))
	provoke := func() { check.Must(0, other.Publish(path, "new.txt")) }
	return instance{value: c, node: nodes[0], layer: "content", provoke: provoke, args: map[string]func() []any{
		"Publish":       fixed(path, "a"),
		"PublishTo":     fixed("TEAM", path, "b"),
		"PublishReader": func() []any { return []any{strings.NewReader("text"), "d"} },
		"Offer":         fixed("a"),
		"Retract":       fixed("a"),
		"RetractFrom":   fixed("TEAM", "b"),
		"Take":          fixed(nodes[1].ID(), []byte("no offer")),
	}}
}

// connect returns a server and its client. Both call hook for their events.
func connect(t *testing.T, serverHook, clientHook func()) (s *filemq.Server, c *filemq.Client, publish func()) {
	source := memstore.New(memstore.Options{})
	s = check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: source}},
		Notify: func(filemq.Event) { serverHook() },
	}))
	meshtest.Close(t, s)
	c = check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://" + s.Addr().String(), Notify: func(filemq.Event) { clientHook() }}))
	meshtest.Close(t, c)
	check.Must(0, c.Subscribe("/", memstore.New(memstore.Options{})))
	return s, c, func() { check.Must(0, source.Put("plan.txt", []byte("draft"), time.Now())) }
}

func openServer(t *testing.T, hook func()) instance {
	s, _, publish := connect(t, hook, func() {})
	return instance{value: s, provoke: publish, args: map[string]func() []any{
		"AnnounceEarly": fixed("/large", int64(1<<30)),
		"EndEarly":      fixed("/large"),
	}}
}

func openClient(t *testing.T, hook func()) instance {
	_, c, publish := connect(t, func() {}, hook)
	return instance{value: c, provoke: publish, args: map[string]func() []any{
		"Subscribe": fixed("/more", memstore.New(memstore.Options{})),
	}}
}

func openDirStore(t *testing.T, _ func()) instance {
	path := writeFile(t)
	s := check.Must(dirstore.Open(dirstore.Config{Dir: filepath.Dir(path)}))
	entry := filemq.Entry{Path: "new.txt", Size: 5}
	return instance{value: s, args: map[string]func() []any{
		"Changes":     fixed(check.Must(s.Snapshot(t.Context())).Revision),
		"Conflict":    fixed("plan.txt"),
		"Create":      fixed(entry),
		"Resume":      fixed(entry),
		"Delete":      fixed("old.txt", time.Now()),
		"Link":        fixed("linked.txt", path),
		"Unlink":      fixed("linked.txt"),
		"Open":        fixed("none.txt"),
		"OpenReading": fixed("none.txt"),
	}}
}
