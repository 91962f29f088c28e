package lookup

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A shoutScene has the hosts command, wired, ann and bob. All but command are in the group G,
// and offer the service "build".
type shoutScene struct {
	relay     bool          // wired is a relay
	noReverse bool          // of the members
	isolated  []string      // Wi-Fi clients
	blocked   []string      // hosts that drop incoming connections
	delay     time.Duration // on every link
	paths     string        // what the command must find, sorted by name
	warning   string        // a part of the warning; "" for none
}

func TestShoutWaitsForIndirectMembers(t *testing.T) {
	clients := []string{"command", "ann", "bob"}
	for name, s := range map[string]shoutScene{
		"healthy":            {relay: true, paths: "direct direct direct"},
		"isolated":           {relay: true, isolated: clients, paths: "relay:wired relay:wired direct"},
		"isolated and slow":  {relay: true, isolated: clients, delay: 100 * time.Millisecond, paths: "relay:wired relay:wired direct"},
		"firewall there":     {blocked: []string{"bob"}, paths: "direct reverse direct"},
		"firewall here":      {blocked: []string{"command"}, paths: "reverse reverse reverse"},
		"no reverse":         {blocked: []string{"bob"}, noReverse: true, paths: "direct direct", warning: `(in group "G"); run zyre doctor`},
		"firewalls on both":  {blocked: []string{"command", "bob"}, paths: "reverse reverse", warning: `(possibly in group "G")`},
		"relay to firewalls": {relay: true, blocked: []string{"command", "bob"}, paths: "reverse relay:wired reverse"},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, s.play) })
	}
}

func (s shoutScene) play(t *testing.T, lan *zyretest.LAN) {
	checked := make(chan bool, 1)
	hosts := []*zyretest.Host{lan.Host("command", func(ctx context.Context, _ string) error {
		time.Sleep(10 * time.Second)
		node, err := zyre.Start(ctx, zyre.Config{})
		if err != nil {
			return err
		}
		s.check(ctx, t, node)
		checked <- true
		return node.Close(ctx)
	})}
	names := []string{"command", "wired", "ann", "bob"}
	for _, name := range names[1:] {
		hosts = append(hosts, lan.Host(name, func(ctx context.Context, _ string) error {
			time.Sleep(time.Second) // the obstacles are set first
			groups := []string{"G", naming.ServiceGroup + "build"}
			cfg := zyre.Config{Name: name, Groups: groups, Discard: true, NoReverse: s.noReverse, Relay: s.relay && name == "wired"}
			node, err := zyre.Start(ctx, cfg)
			if err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		}))
	}
	for i, h := range hosts {
		h.Isolate(slices.Contains(s.isolated, names[i]))
		h.BlockIncoming(slices.Contains(s.blocked, names[i]))
		for _, other := range hosts[:i] {
			lan.SetLink(h, other, zyretest.Link{Delay: s.delay})
			lan.SetLink(other, h, zyretest.Link{Delay: s.delay})
		}
	}
	time.Sleep(40 * time.Second)
	if len(checked) == 0 {
		t.Error("the command has not finished")
	}
}

func (s shoutScene) check(ctx context.Context, t *testing.T, node *zyre.Node) {
	_, members, err := awaitAllMembers(ctx, node, console.NewPrinter(io.Discard, false), "G", 3*time.Second)
	slices.SortFunc(members, func(a, b zyre.Peer) int { return strings.Compare(a.Name, b.Name) })
	var paths []string
	for _, m := range members {
		paths = append(paths, console.PathText(node, m))
	}
	if got := strings.Join(paths, " "); got != s.paths || err != nil {
		t.Errorf("got paths %q and error %v, want %q", got, err, s.paths)
	}
	warning := UnreachableMembers(node, "G")
	if !strings.Contains(warning, s.warning) || (warning == "") != (s.warning == "") {
		t.Errorf("got the warning %q, want %q", warning, s.warning)
	}
	// A node whose groups are unknown might offer any service.
	mayBeHidden := strings.Contains(s.warning, "possibly")
	if text := NoServer(node, "test"); strings.Contains(text, RunDoctor) != mayBeHidden {
		t.Errorf("a missing service is explained as %q", text)
	}
	isKnownServer := strings.Contains(s.warning, "(in group")
	if text := NoServer(node, "build"); strings.Contains(text, "(a server for it)") != isKnownServer {
		t.Errorf("a service of the members is explained as %q", text)
	}
}
