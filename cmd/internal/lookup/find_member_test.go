package lookup

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// keyHeaders returns the headers of a node of a member.
func keyHeaders(members *meshtest.Roster, member string) map[string]string {
	return map[string]string{zre.KeyHeader: members.Config(member).Security.Cert.PublicKey().String()}
}

func TestTheNameOfAMemberMeansOnlyItsKey(t *testing.T) {
	likeID := zyre.ID{0xAB, 0xCD}
	members := meshtest.NewRoster(t, "", "gw", "s1", "cafe", likeID.String())
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	brief := keyHeaders(members, "gw")
	brief[BriefHeader] = "top"
	peers := []zyre.Peer{
		{ID: zyre.ID{1}, Name: "gw", Headers: brief},
		{ID: zyre.ID{2}, Name: "kitchen", Headers: keyHeaders(members, "gw")},
		{ID: zyre.ID{3}, Name: "gw", Headers: keyHeaders(members, "gw")},
		{ID: zyre.ID{0xCA, 0xFE}, Name: "gw", Headers: keyHeaders(members, "s1")},
		{ID: likeID, Name: "cellar", Headers: keyHeaders(members, "s1")},
	}
	for who, want := range map[string][]zyre.Peer{
		"gw": peers[:3], "GW": peers[:3], "s1": peers[3:], "kitchen": peers[1:2], "CAFE00": peers[3:4], "cafe": nil, likeID.String(): nil,
	} {
		got, err := FindNodes(node, peers, who)
		isSame := slices.EqualFunc(got, want, func(a, b zyre.Peer) bool { return a.ID == b.ID })
		if !isSame || errors.Is(err, ErrNoPeer) != (want == nil) {
			t.Errorf("%q means %v: %v", who, got, err)
		}
	}
	if got, err := FindNode(node, peers, "gw"); err != nil || got.ID != peers[2].ID {
		t.Errorf("the one node of gw is %v: %v", got, err)
	}
}

func TestSelectAcceptsMembersRolesAndNames(t *testing.T) {
	members := meshtest.NewRoster(t, "", "b1 builder", "b2 builder", "laptop", "absent")
	node := zyretest.Start(t, members.Config(meshtest.Owner))
	peers := []zyre.Peer{
		{ID: zyre.ID{1}, Name: "w", Headers: keyHeaders(members, "b1")},
		{ID: zyre.ID{2}, Name: "w", Headers: keyHeaders(members, "b2")},
		{ID: zyre.ID{3}, Name: "builder", Headers: keyHeaders(members, "laptop")},
		{ID: zyre.ID{4}, Name: "absent", Headers: keyHeaders(members, "laptop")},
	}
	for words, want := range map[string][]zyre.Peer{"builder": peers[:2], "b2 laptop": peers[1:], "w": peers[:2], "0100 absent nobody": peers[:1]} {
		if got := Select(node, peers, strings.Fields(words)); !slices.EqualFunc(got, want, func(a, b zyre.Peer) bool { return a.ID == b.ID }) {
			t.Errorf("%q means %v", words, got)
		}
	}
}

// The node may be ahead of the events that a command handles.
func TestKeysFollowTheOrderOfEvents(t *testing.T) {
	members := meshtest.NewRoster(t, "", "gw gateway", "s1")
	out := console.NewPrinter(io.Discard, true)
	out.TrackKeys(zyretest.Start(t, members.Config(meshtest.Owner)))
	for i, step := range []struct {
		kind   zyre.EventKind
		member string
	}{{zyre.Enter, "s1"}, {zyre.Whisper, "s1"}, {zyre.Exit, "s1"}, {zyre.Enter, "gw"}, {zyre.Whisper, "gw"}, {zyre.Exit, "gw"}} {
		ev := &zyre.Event{Kind: step.kind, Peer: zyre.ID{1}}
		if step.kind == zyre.Enter {
			ev.Headers = keyHeaders(members, step.member)
		}
		out.Track(ev)
		out.Event(ev)
		if got := out.IdentityOf(ev.Peer); got.Member != step.member {
			t.Errorf("event %d is of %+v, want %s", i, got, step.member)
		}
	}
	out.Track(&zyre.Event{Kind: zyre.Stop})
	if key := out.KeyOf(zyre.ID{1}); !key.IsZero() {
		t.Errorf("the key of a peer that has left is kept: %v", key)
	}
}

func TestAHeaderProvesNothingInAnOpenMesh(t *testing.T) {
	peer := zyre.Peer{Headers: keyHeaders(meshtest.NewRoster(t, ""), meshtest.Owner)}
	if got := console.PeerIdentity(zyretest.Start(t, zyre.Config{}), peer); got.Key != "" {
		t.Errorf("the peer has proved %+v", got)
	}
}
