//go:build long && linux

package strangers

import (
	"context"
	"log/slog"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
)

// attemptTimeout limits how long the stranger waits for a response in one round.
const attemptTimeout = 500 * time.Millisecond

// A stranger is an ordinary node named eve, built from the public API. It knows the names that the rows use: the
// group CHAT, the topic t, the map m, and the services job, ask and print.
type stranger struct {
	*host
	node     *zyre.Node
	mesh     *service.Mesh
	reporter *zrelog.Reporter
	achieved sync.Map // the words of row.may that only the stranger can observe
}

// Append makes the stranger a log collector. The tap has already recorded the records.
func (*stranger) Append(context.Context, []zrelog.Record) error { return nil }

// startStranger starts a node that offers everything that a command might look for.
func startStranger(h *host) *stranger {
	t := h.t
	ctx := t.Context()
	s := &stranger{host: h}
	cfg := zyre.Config{Name: "eve", Interface: "eth0", Groups: []string{"CHAT"}, Logger: slog.New(slog.DiscardHandler)}
	logs := check.Must(collector.Start(ctx, collector.Config{Node: cfg, Sink: s}))
	s.node = logs.Node()
	s.reporter = logs.Reporter()
	t.Cleanup(func() {
		s.node.Shutdown(ctx) // does not wait for peers, because ctx is canceled
		logs.Close(ctx)
	})
	check.Must(s.node.Subscribe("#"))

	s.mesh = check.Must(service.Of(s.node))
	check.Must(s.mesh.Serve("ask", func(context.Context, *service.Request) ([]byte, error) { return theirs("answer"), nil }))

	box := check.Must(letters.Open(s.mesh, filepath.Join(h.home, "box.db"), letters.Options{}))
	check.NoError(t, box.Receive("inbox", func(context.Context, *letters.Delivery) ([]byte, error) { return theirs("answer"), nil }))
	check.Must(box.Post(ctx, letters.Letter{Service: "print", Body: theirs("post")}))

	// The user's inbox already has a file named own.
	for _, name := range []string{"new", "own", ".hook"} {
		hosttest.WriteFile(t, filepath.Join(h.home, "out", name), string(theirs("send-file")))
	}
	hosttest.WriteFile(t, filepath.Join(h.home, "tree", "build"), string(theirs("call")))
	hosttest.Mkdir(t, filepath.Join(h.home, "in"), 0o700)
	check.Must(content.Attach(s.node, content.Options{Inbox: filepath.Join(h.home, "in"), Outbox: filepath.Join(h.home, "out"), Quiet: -1}))

	replica := check.Must(shared.Open(ctx, s.mesh, "m", shared.Options{}))
	check.NoError(t, replica.Set(ctx, "k", theirs("write-map")))
	return s
}

// round tries once whatever reaches only a node that is already running. Errors are expected: what counts is
// what arrives on the user's host.
func (s *stranger) round() {
	ctx, cancel := context.WithTimeout(s.t.Context(), attemptTimeout)
	defer cancel()
	for _, peer := range s.node.Peers() {
		s.node.Whisper(ctx, peer.ID, theirs("whisper"))
	}
	s.node.Shout(ctx, "CHAT", theirs("shout"))
	s.node.Publish(ctx, "t", theirs("publish"))
	s.reporter.Log(zrelog.Warning, string(theirs("log")), nil)
	for word, path := range map[string]string{"scrape": "/metrics", "browse": "/api/v1/entries"} {
		request := check.Must(http.NewRequestWithContext(ctx, "GET", "http://"+userAddress+":8080"+path, nil))
		request.Close = true
		if response, err := new(http.Transport).RoundTrip(request); err == nil {
			response.Body.Close()
			s.note(word, response.StatusCode == http.StatusOK)
		}
	}
	if conn, err := nats.Connect(userAddress); err == nil {
		conn.Close()
		s.note("use", true)
	}
	if len(s.mesh.Instances("job")) > 0 {
		s.mesh.Call(ctx, "job", theirs("call"))
	}
}

func (s *stranger) note(word string, isAchieved bool) {
	if isAchieved {
		s.achieved.Store(word, true)
	}
}
