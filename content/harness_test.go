package content_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

// station is a node with content.
type station struct {
	*content.Content
	t      *testing.T
	node   *zyre.Node
	inbox  string
	events chan content.Event
}

// mesh starts nodes that connect without beacons: the first one is a gossip hub.
type mesh struct {
	t       *testing.T
	hub     string
	secret  string
	headers map[string]string
}

func (m *mesh) node(name string, groups ...string) *zyre.Node {
	m.t.Helper()
	return m.start(zyre.Config{Name: name, Groups: groups, Headers: m.headers})
}

func (m *mesh) start(cfg zyre.Config) *zyre.Node {
	m.t.Helper()
	cfg.Interface = "lo"
	cfg.BeaconPort = -1
	cfg.Listen = "127.0.0.1:0"
	if m.hub == "" {
		cfg.GossipBind = []string{"tcp://127.0.0.1:*"}
	} else {
		cfg.GossipConnect = []string{m.hub}
	}
	if m.secret != "" {
		cfg.Security = &zyre.Security{Secret: m.secret}
	}
	n, err := zyre.Start(m.t.Context(), cfg)
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() { _ = n.Close(context.Background()) })
	if m.hub == "" {
		m.hub = n.GossipEndpoints()[0]
		if c := n.Curve(); c != nil {
			m.hub += "|" + c.Cert.PublicKey().String()
		}
	}
	return n
}

// attach gives a node a Content. It makes a new inbox if opt has none.
func (m *mesh) attach(n *zyre.Node, opt content.Options) *station {
	m.t.Helper()
	if opt.Inbox == "" {
		opt.Inbox = m.t.TempDir()
	}
	if opt.Quiet == 0 {
		opt.Quiet = -1
	}
	s := &station{t: m.t, node: n, inbox: opt.Inbox, events: make(chan content.Event, 1000)}
	also := opt.Notify
	opt.Notify = func(ev content.Event) {
		if also != nil {
			also(ev)
		}
		s.events <- ev
	}
	var err error
	if s.Content, err = content.Attach(n, opt); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() { s.close() })
	return s
}

func (s *station) close() {
	s.t.Helper()
	if err := s.Close(context.Background()); err != nil {
		s.t.Error(err)
	}
}

// until waits for an event.
func (s *station) until(kind content.Kind, name string) content.Event {
	s.t.Helper()
	timeout := time.After(waitTimeout)
	var seen []string
	for {
		select {
		case ev := <-s.events:
			if ev.Kind == kind && ev.File.Path == name {
				return ev
			}
			seen = append(seen, fmt.Sprint(ev.Kind, " ", ev.File.Path, " ", ev.Offset, " ", ev.Reason))
		case <-timeout:
			s.t.Fatalf("%s: no %v of %s; there were %q", s.node.Name(), kind, name, seen)
		}
	}
}

// has fails the test unless the inbox has a file with that content.
func (s *station) has(name, want string) {
	s.t.Helper()
	got, err := os.ReadFile(filepath.Join(s.inbox, filepath.FromSlash(name)))
	if err != nil || string(got) != want {
		s.t.Errorf("%s: %s is %.40q, %v", s.node.Name(), name, got, err)
	}
}

// lacks fails the test if the inbox has such a file.
func (s *station) lacks(name string) {
	s.t.Helper()
	if _, err := os.Stat(filepath.Join(s.inbox, filepath.FromSlash(name))); !errors.Is(err, fs.ErrNotExist) {
		s.t.Errorf("%s: there is %s: %v", s.node.Name(), name, err)
	}
}

// becomes waits until the inbox has these files.
func (s *station) becomes(want string) {
	s.t.Helper()
	timeout := time.After(waitTimeout)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		files, err := filepath.Glob(filepath.Join(s.inbox, "[^.]*"))
		s.must(err)
		var names []string
		for _, f := range files {
			names = append(names, filepath.Base(f))
		}
		if strings.Join(names, " ") == want {
			return
		}
		select {
		case <-tick.C:
		case <-timeout:
			s.t.Fatalf("%s has %q, want %s", s.node.Name(), names, want)
		}
	}
}

// file writes text to a new file and returns its path.
func file(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return name
}

func (s *station) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
