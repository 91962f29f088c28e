package publish

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A publishScene runs publish and its receivers on a simulated network.
type publishScene struct {
	t      *testing.T
	lan    *zyretest.LAN
	source string // a directory named "run"
}

func playPublish(t *testing.T, seed uint64, play func(*testing.T, *publishScene)) {
	hosttest.NewHome(t)
	// Package signal creates its channels on first use, which must happen outside a simulation.
	_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	stop()
	source := filepath.Join(t.TempDir(), "run")
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { play(t, &publishScene{t: t, lan: lan, source: source}) })
}

func (s *publishScene) write(name, text string) {
	hosttest.WriteFile(s.t, filepath.Join(s.source, name), text)
}

func (s *publishScene) writeMany(n int) {
	for i := range n {
		s.write(fmt.Sprint("f", i), fmt.Sprint(i))
	}
}

func (s *publishScene) remove(name string) {
	check.NoError(s.t, os.RemoveAll(filepath.Join(s.source, name)))
}

// A sceneHost runs one command.
type sceneHost struct {
	*zyretest.Host
	dir    atomic.Pointer[string] // changes with each crash
	output *clitest.Output
	exited chan int
}

// start runs a command line, in which DIR is the host's directory and SRC is the source.
func (s *publishScene) start(name, line string) *sceneHost {
	h := &sceneHost{output: clitest.NewOutput(), exited: make(chan int, 10)}
	h.Host = s.lan.Host(name, func(ctx context.Context, dir string) error {
		h.dir.Store(&dir)
		args := slices.Insert(strings.Fields(line), 2, "--insecure", "--name", name) // The line may override that.
		args[1] = strings.NewReplacer("DIR", dir, "SRC", s.source).Replace(args[1])
		h.exited <- clitest.Run(ctx, args, strings.NewReader(""), h.output, h.output)
		return nil
	})
	return h
}

// startPlain runs a receiver that cannot report, like a third-party FILEMQ client. The extensions get its node.
func (s *publishScene) startPlain(name string, room dirstore.Room, extensions ...func(*zyre.Node)) *sceneHost {
	h := new(sceneHost)
	h.Host = s.lan.Host(name, func(ctx context.Context, dir string) error {
		h.dir.Store(&dir)
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: name}))
		defer node.Close(ctx)
		for _, extend := range extensions {
			extend(node)
		}
		store := check.Must(dirstore.Open(dirstore.Config{Dir: dir, Room: room}))
		defer store.Close()
		for {
			ev, err := node.Recv(ctx)
			if err != nil {
				return nil
			}
			port, isServer := strings.CutPrefix(ev.Group, content.Prefix+"tcp://*")
			if peer, isHere := node.Peer(ev.Peer); isServer && isHere {
				endpoint := peer.Endpoint[:strings.LastIndex(peer.Endpoint, ":")] + port
				client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: endpoint, Name: node.ID().String(), Network: node.Network()}))
				check.NoError(s.t, client.Subscribe("/", store))
				<-ctx.Done()
				_ = client.Close(ctx) // The context has ended.
				return nil
			}
		}
	})
	return h
}

// path returns where the host has its copy of a file.
func (h *sceneHost) path(name string) string { return filepath.Join(*h.dir.Load(), "run", name) }

// read returns the host's copy of a file, or "".
func (h *sceneHost) read(name string) string {
	data, _ := os.ReadFile(h.path(name))
	return string(data)
}

func (h *sceneHost) exit(t *testing.T) int {
	t.Helper()
	select {
	case code := <-h.exited:
		return code
	case <-time.After(10 * time.Minute):
		t.Fatalf("still running:\n%s", h.output)
		return 0
	}
}

func (h *sceneHost) wantExit(t *testing.T, code int, texts ...string) {
	t.Helper()
	if got := h.exit(t); got != code {
		t.Errorf("exit code %d, want %d:\n%s", got, code, h.output)
	}
	for _, text := range texts {
		h.wantText(t, text, true)
	}
}

func (h *sceneHost) wantText(t *testing.T, text string, isWanted bool) {
	t.Helper()
	if strings.Contains(h.output.String(), text) != isWanted {
		t.Errorf("want %q: %t, in:\n%s", text, isWanted, h.output)
	}
}
