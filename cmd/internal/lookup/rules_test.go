package lookup

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestListsOfNodesAreShort(t *testing.T) {
	var warnings strings.Builder
	Warn(&warnings, "")
	Warn(&warnings, "x")
	peers := slices.Repeat([]zyre.Peer{{}}, 9)
	pending := []hooks.Pending{
		{HasHello: true, Name: "a\x1b", Groups: []string{"G"}},
		{HasHello: true, Name: "not in the group"},
		{ID: zyre.ID{1}, Address: "tcp://h:1"},
		{Kind: hooks.PendingSeed, Address: "s"},
		{Kind: hooks.PendingHandshake},
	}
	for i, c := range [][2]string{
		{waitrule.ListNodes([]string{"a", "b", "c"}), "a, b, c"},
		{waitrule.ListNodes(slices.Repeat([]string{"a"}, 21)), strings.Repeat("a, ", 19) + "a and 1 more"},
		{listPeers(peers[:8]), "; connected peers: 000000" + strings.Repeat(", 000000", 7)},
		{listPeers(peers), "; connected peers: " + strings.Repeat("000000, ", 8) + "1 more"},
		{Describe(nil, nil, "r"), ""},
		{Describe(pending, InGroup("G"), "r"), `cannot reach a\x1b 000000 (r) and node 010000 at h:1, the nodes of the SWIM seed s (possibly r); ` + RunDoctor},
		{warnings.String(), "zyre: warning: x\n"},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %q, want %q", i, c[0], c[1])
		}
	}
}

func TestFindNodePrefersLongRunningThenResponsiveNodes(t *testing.T) {
	members := meshtest.NewRoster(t, "", "gw")
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	stays, brief := keyHeaders(members, "gw"), keyHeaders(members, "gw")
	brief[BriefHeader] = "top"
	worstFirst := []zyre.Peer{
		{ID: zyre.ID{1}, Name: "gw", State: zyre.Ready, Headers: brief},
		{ID: zyre.ID{2}, Name: "gw", State: zyre.Silent, Headers: stays},
		{ID: zyre.ID{3}, Name: "other", State: zyre.Ready, Headers: stays},
		{ID: zyre.ID{5}, Name: "gw", State: zyre.Ready, Headers: stays},
		{ID: zyre.ID{4}, Name: "gw", State: zyre.Ready, Headers: stays},
	}
	for i, want := range worstFirst {
		if got, err := FindNode(node, worstFirst[:i+1], "gw"); err != nil || got.ID != want.ID {
			t.Errorf("of %d nodes: got %v, %v", i+1, got.ID, err)
		}
	}
}

func TestIdentitiesComeFromKeys(t *testing.T) {
	members := meshtest.NewRoster(t, "", "gw gateway", "s1")
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	cfg := members.Config("gw")
	cfg.Name = "kitchen"
	gw := zyretest.Start(t, cfg, node)
	key, otherKey := cfg.Security.Cert.PublicKey(), members.Config("s1").Security.Cert.PublicKey()
	for i, c := range [][2]string{
		{CallerName(node, gw.ID(), key), "kitchen"},
		{CallerName(node, gw.ID(), otherKey), "s1"},
		{CallerName(node, zyre.ID{1}, key), "gw"},
		{strings.Join(PeerVariables(node, key), " "), "ZYRE_PEER_KEY=" + key.String() + " ZYRE_PEER_MEMBER=gw ZYRE_PEER_ROLES=gateway"},
		{strings.Join(PeerVariables(node, curve.Key{}), " "), "ZYRE_PEER_KEY= ZYRE_PEER_MEMBER= ZYRE_PEER_ROLES="},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %q, want %q", i, c[0], c[1])
		}
	}
	peer, _ := node.Peer(gw.ID())
	if err := WhisperTo(t.Context(), node, peer, nil); err != nil {
		t.Errorf("a whisper to the same key: %v", err)
	}
	peer.Headers = keyHeaders(members, "s1")
	if err := WhisperTo(t.Context(), node, peer, nil); !errors.Is(err, errOtherKey) {
		t.Errorf("a whisper to an ID that another key has taken: %v", err)
	}
	reserved := naming.MapService + "x.get"
	open := zyretest.Start(t, zyre.Config{})
	if CheckOwnService(node, reserved) == nil || CheckOwnService(node, "print") != nil || CheckOwnService(open, reserved) != nil {
		t.Error("only a roster must reserve names, and only those of zyre")
	}
}

func TestServersNeedThePermission(t *testing.T) {
	members := meshtest.NewRoster(t, "gateway serve print\n", "gw gateway", "s1")
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	peers := []zyre.Peer{{Name: "s1", Headers: keyHeaders(members, "s1")}, {Name: "gw", Headers: keyHeaders(members, "gw")}}
	if got, refusal := Servers(node, peers, "print", nil); len(got) != 1 || got[0].Name != "gw" || refusal == nil {
		t.Errorf("got %v, %v", got, refusal)
	}
	if got, refusal := Servers(node, peers[1:], "print", nil); len(got) != 1 || refusal != nil {
		t.Errorf("of allowed servers: %v, %v", got, refusal)
	}
}

func TestWhispersToAMemberSkipCommandsThatShowNothing(t *testing.T) {
	members := meshtest.NewRoster(t, "", "gw")
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	for _, step := range []struct {
		command string
		readers int
	}{{"top", 0}, {"ping", 1}, {"", 2}} {
		cfg := members.Config("gw")
		cfg.Name = "node-" + step.command
		cfg.Headers = map[string]string{BriefHeader: step.command}
		zyretest.Start(t, cfg, node)
		got, err := FindReaders(node, "gw")
		if len(got) != step.readers || errors.Is(err, ErrNoPeer) != (step.readers == 0) {
			t.Errorf("with %q: %d readers, %v", step.command, len(got), err)
		}
	}
	if got, err := FindReaders(node, "node-top"); len(got) != 1 {
		t.Errorf("a node that is named directly: %v, %v", got, err)
	}
}

func TestAwaitFindsWhatTheUserTyped(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	ann := zyretest.Start(t, zyre.Config{Name: "ann", Groups: []string{"caf\u00e9", "a b", "a  b"}}, node)
	ctx := t.Context()
	var printed strings.Builder
	out := console.NewPrinter(&printed, true)
	if got, err := AwaitReaders(ctx, &Wait{Node: node, Time: 0}, out, "ann"); err != nil || len(got) != 1 || got[0].ID != ann.ID() || !strings.Contains(printed.String(), `"ENTER"`) {
		t.Errorf("got %v, %v, and printed %s", got, err, &printed)
	}
	for typed, want := range map[string]string{"cafe\u0301": "caf\u00e9", "a b": "a b", "a  b": "a  b"} {
		if group, members, err := awaitAllMembers(ctx, node, out, typed, 0); group != want || len(members) != 1 {
			t.Errorf("%q: got %q with %d members, %v", typed, group, len(members), err)
		}
	}
	if _, _, err := awaitAllMembers(ctx, node, out, "other", 0); err == nil || !strings.Contains(err.Error(), `waited 0s: group "other" has no members`) {
		t.Errorf("an empty group: %v", err)
	}
	if _, err := AwaitMember(ctx, node, out, "other", "ann", 0); !errors.Is(err, ErrNoPeer) || !strings.HasPrefix(err.Error(), "waited 0s: ") {
		t.Errorf("a peer outside of the group: %v", err)
	}
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := AwaitReaders(canceled, &Wait{Node: node, Time: time.Hour}, out, "bob"); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
}
