//go:build long

package doctor

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// cloneScene describes the nodes that use one ID.
type cloneScene struct {
	keys          string // "plain", "same key" or "own keys"
	first, second bool   // whether each is a leaf
	cert          *curve.Cert
}

func eachCloneScene(t *testing.T, play func(*testing.T, *zyretest.LAN, cloneScene)) {
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	kinds := [][2]bool{{true, true}, {false, false}, {true, false}, {false, true}}
	for _, keys := range []string{"plain", "same key", "own keys"} {
		for _, leaves := range long.Pick(kinds[:2], kinds) {
			s := cloneScene{keys, leaves[0], leaves[1], cert}
			t.Run(fmt.Sprint(keys, " leaves ", leaves), func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { play(t, lan, s) })
			})
		}
	}
}

// config returns the configuration of a node. Without a certificate, each of its runs has a new key.
func (s cloneScene) config(id zyre.ID, isLeaf bool) zyre.Config {
	cfg := zyre.Config{ID: id, Leaf: isLeaf, Discard: true}
	if s.keys != "plain" {
		cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
	}
	if s.keys == "same key" && !id.IsZero() {
		cfg.Security.Cert = s.cert
	}
	return cfg
}

// loggedHost is a host with one node, and its warnings.
type loggedHost struct {
	*zyretest.Host
	mu  sync.Mutex
	log strings.Builder
}

func (h *loggedHost) Write(line []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.log.Write(line)
}

func (h *loggedHost) wantClone(t *testing.T, want bool) {
	t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if got := strings.Contains(h.log.String(), "is a clone"); got != want {
		t.Errorf("%s warns of a clone: got %t, want %t\n%s", h, got, want, &h.log)
	}
}

func addLoggedHost(lan *zyretest.LAN, name string, cfg zyre.Config) *loggedHost {
	h := &loggedHost{}
	cfg.Logger = slog.New(slog.NewTextHandler(h, &slog.HandlerOptions{Level: slog.LevelWarn}))
	h.Host = lan.Host(name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		<-ctx.Done()
		_ = node.Close(ctx)
		return nil
	})
	return h
}

// duplicatesFound runs a doctor that cannot reach the hidden hosts, and counts its findings of duplicate IDs.
func (s cloneScene) duplicatesFound(t *testing.T, lan *zyretest.LAN, hidden ...*loggedHost) int {
	cfg := s.config(zyre.ID{}, false)
	cfg.Discard = false
	cfg.Headers = Headers
	found := make(chan []zyre.Finding, 1)
	doctor := lan.Host(fmt.Sprint("doctor", len(hidden)), func(ctx context.Context, _ string) error {
		time.Sleep(time.Second) // the cuts are set first
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		r, err := diagnose(ctx, node, console.NewPrinter(io.Discard, false), 4*time.Second, views{})
		if err == nil {
			found <- r.Findings
		}
		return err
	})
	for _, h := range hidden {
		lan.Cut(doctor, h.Host)
		lan.Cut(h.Host, doctor)
	}
	return len(slices.DeleteFunc(<-found, func(f zyre.Finding) bool { return f.Code != diagnosis.DuplicateIDCode }))
}

func TestClonesTheirPeerAndTheDoctorReportOneID(t *testing.T) {
	long.ParallelIfQuick(t)
	eachCloneScene(t, func(t *testing.T, lan *zyretest.LAN, s cloneScene) {
		gateway := addLoggedHost(lan, "gateway", s.config(zyre.ID{}, false))
		first := addLoggedHost(lan, "first", s.config(zyre.ID{1}, s.first))
		time.Sleep(3 * time.Second)
		second := addLoggedHost(lan, "second", s.config(zyre.ID{1}, s.second))
		time.Sleep(15 * time.Second)
		for _, h := range []*loggedHost{gateway, first, second} {
			h.wantClone(t, true)
		}
		if got := s.duplicatesFound(t, lan, first, second); got != 1 {
			t.Errorf("a doctor that reaches only the gateway has %d findings, want 1", got)
		}
		time.Sleep(diagnosis.DuplicateIDTimeout)
		if got := s.duplicatesFound(t, lan); got != 1 {
			t.Errorf("a later doctor has %d findings, want 1", got)
		}
	})
}

func TestARestartIsNotAClone(t *testing.T) {
	long.ParallelIfQuick(t)
	eachCloneScene(t, func(t *testing.T, lan *zyretest.LAN, s cloneScene) {
		gateway := addLoggedHost(lan, "gateway", s.config(zyre.ID{}, false))
		first := addLoggedHost(lan, "first", s.config(zyre.ID{1}, s.first))
		lan.SetLink(first.Host, gateway.Host, zyretest.Link{Delay: 200 * time.Millisecond})
		for _, uptime := range []time.Duration{700 * time.Millisecond, 6 * time.Second} {
			for _, stop := range []func(){first.Stop, first.Kill, first.PowerOff} {
				time.Sleep(uptime)
				stop()
				first.Start()
			}
		}
		time.Sleep(40 * time.Second)
		first.PowerOff() // its ID moves to a spare machine
		second := addLoggedHost(lan, "second", s.config(zyre.ID{1}, s.second))
		time.Sleep(10 * time.Second)
		if got := s.duplicatesFound(t, lan); got != 0 {
			t.Errorf("the doctor has %d findings, want none", got)
		}
		time.Sleep(30 * time.Second)
		for _, h := range []*loggedHost{gateway, first, second} {
			h.wantClone(t, false)
		}
	})
}
