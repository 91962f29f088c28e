//go:build interop

package interop

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip/swim"
	"github.com/zyremesh/go-zyre/zyre"
)

// envChild holds the configuration of a node in a process of its own, which tests can kill or
// suspend. The process runs this test binary.
const envChild = "ZYRE_INTEROP_CHILD"

type childConfig struct {
	ID       string // if empty, a random one
	Listen   string
	Interval time.Duration
	Evasive  time.Duration
	Expired  time.Duration
	Gossip   []string // if set, the node sends no beacons
	// Interface defaults to zyre0.
	Interface string
	Swim      bool
	Seeds     []string
}

// child is such a process. It reports events like a third-party program, under this project's names.
type child struct{ *program }

func startChild(t *testing.T, cfg childConfig) child {
	t.Helper()
	return startChildOn(t, here, cfg)
}

func startChildOn(t *testing.T, host host, cfg childConfig) child {
	t.Helper()
	needHosts(t)
	return startChildBy(t, host.run(), cfg)
}

// startChildBy is like startChildOn, but for any host: run is the command that starts a program
// there.
func startChildBy(t *testing.T, run []string, cfg childConfig) child {
	t.Helper()
	if cfg.Interface == "" {
		cfg.Interface = iface
	}
	object, err := json.Marshal(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(envChild, string(object))
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return child{startBy(t, run, ".", self, "-test.run=^TestNodeInAProcessOfItsOwn$")}
}

func (c child) signal(s os.Signal) {
	c.t.Helper()
	if err := c.cmd.Process.Signal(s); err != nil {
		c.t.Fatal(err)
	}
}

// id matches events about a node.
func id(want zyre.ID) func(*programEvent) bool {
	return func(e *programEvent) bool {
		got, err := zyre.ParseID(e.Peer)
		return err == nil && got == want
	}
}

func TestNodeInAProcessOfItsOwn(t *testing.T) {
	object := os.Getenv(envChild)
	if object == "" {
		t.Skip("is for other tests to start")
	}
	var cfg childConfig
	if err := json.Unmarshal([]byte(object), &cfg); err != nil {
		t.Fatal(err)
	}
	var id zyre.ID
	if cfg.ID != "" {
		if err := id.UnmarshalText([]byte(cfg.ID)); err != nil {
			t.Fatal(err)
		}
	}
	beacons := 0
	if len(cfg.Gossip) > 0 {
		beacons = -1
	}
	var members *zyre.SwimConfig
	if cfg.Swim {
		members = &zyre.SwimConfig{Driver: swim.Driver, Seeds: cfg.Seeds}
	}
	node, err := zyre.Start(t.Context(), zyre.Config{
		Swim: members,
		ID:   id, Listen: cfg.Listen, Interval: cfg.Interval, Evasive: cfg.Evasive, Expired: cfg.Expired,
		GossipConnect: cfg.Gossip, BeaconPort: beacons, Interface: cfg.Interface, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	go func() { // stdin ends with the parent test, which may also kill this process
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	encoder := json.NewEncoder(os.Stdout)
	say := func(e programEvent) {
		if err := encoder.Encode(e); err != nil {
			t.Error(err)
		}
	}
	say(programEvent{Event: "up", PID: os.Getpid(), Peer: node.ID().String(), Endpoint: node.Endpoints()[0]})
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break
		}
		e := programEvent{Event: strings.ToLower(ev.Kind.String()), Peer: ev.Peer.String(), Name: ev.Reason}
		if len(ev.Frames) > 0 {
			e.Content = ev.Frames[0]
		}
		say(e)
	}
	_ = node.Close(t.Context())
}

func TestOurKilledNodeRestartsWithItsID(t *testing.T) {
	const ourID = "C0FFEE00-1111-4222-8333-444455556666"
	ours, err := zyre.ParseID(ourID)
	if err != nil {
		t.Fatal(err)
	}
	z := loadZyreJS(t, there).start(nil)
	ctx := within(t, stepTimeout)
	first := startChild(t, childConfig{ID: ourID})
	first.await(ctx, "enter", id(z.id))
	z.await(ctx, "connect", id(ours))
	first.kill()

	// zyre.js hasn't noticed that the node was offline and expects the old session to continue. The node must
	// detect that and start a new session.
	began := time.Now()
	again := startChild(t, childConfig{ID: ourID, Listen: portOf(t, first.up.Endpoint)})
	_, at := z.awaitAt(ctx, "connect", id(ours))
	t.Logf("zyre.js knows our new session after %v", at.Sub(began))
	if at.Sub(began) > 10*time.Second { // zyre.js must not wait until the old session expires
		t.Errorf("zyre.js knew our new session only after %v", at.Sub(began))
	}
	again.await(ctx, "enter", id(z.id))
	z.do("whisper", "peer", strings.ToLower(ours.String()), "content", []byte("welcome back"))
	again.await(ctx, "whisper", hears([]byte("welcome back")))
}

func TestOurSuspendedNodeExpiresNoPeers(t *testing.T) {
	z := loadZyreJS(t, there).start(nil)
	ctx := within(t, stepTimeout)
	c := startChild(t, childConfig{
		ID: "C0FFEE00-1111-4222-8333-444455556677", Evasive: 500 * time.Millisecond, Expired: 3 * time.Second,
	})
	c.await(ctx, "enter", id(z.id))
	met := z.await(ctx, "connect")
	c.signal(syscall.SIGSTOP)
	z.refuteFor(5*time.Second, "disconnect", "expired")
	c.signal(syscall.SIGCONT)
	z.do("whisper", "peer", met.Peer, "content", []byte("awake?"))
	c.await(ctx, "whisper", hears([]byte("awake?")))
	c.refuteFor(4*time.Second, "exit")
}
