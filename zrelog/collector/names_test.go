package collector

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAReporterCannotUseTheNameOfAnotherKey(t *testing.T) {
	t.Parallel()
	members := meshtest.NewRoster(t, "", "gw", "s1")
	network := mesh(t)
	with := func(member zyre.Config) zyre.Config {
		cfg := network
		cfg.Security = member.Security
		return cfg
	}
	var sink memory
	c := collect(t, with(members.Config(meshtest.Owner)), Config{Sink: &sink})
	kitchen, honest := node(t, with(members.Config("gw")), "kitchen", zrelog.Options{})
	liar, _ := node(t, with(members.Unchecked("s1")), "gw", zrelog.Options{Off: true})
	check.Eventually(t, "both enter", func() bool { return len(c.Node().Peers()) == 2 })

	honest.Log(zrelog.Info, "gw", nil)
	if r := sink.text(t, kitchen, "gw"); r.Name != "kitchen" || r.Attrs[zrelog.AttrMember] != "gw" {
		t.Errorf("the line of a member with a free name is %+v", r)
	}
	own := sink.find(t, "the collector's own report", func(r *zrelog.Record) bool { return r.Node == c.Node().ID() && r.Peer == kitchen.ID() })
	if own.Attrs[zrelog.AttrMember] != meshtest.Owner || own.Attrs[zrelog.AttrPeerMember] != "gw" {
		t.Errorf("the collector's own report is %+v", own)
	}

	p := dial(t, c, link.Config{Curve: liar.Curve(), PeerKey: c.Node().Curve().Cert.PublicKey()})
	for i, claim := range []struct {
		event      zrelog.Event
		peer       zre.ID
		text       string
		peerMember any
	}{
		{zrelog.Status, zre.ID{}, "s1", nil},
		{zrelog.Enter, liar.ID(), "s1", "s1"},
		{zrelog.Enter, kitchen.ID(), "gw", "gw"},
		{zrelog.Exit, c.Node().ID(), meshtest.Owner, nil},
		{zrelog.Enter, zre.ID{1}, "gw?", nil},
	} {
		seq := uint64(i + 1)
		p.send(record(zrelog.Record{
			Node: liar.ID(), Name: "GW", Run: 1, Seq: seq, Level: zrelog.Info, Event: claim.event, Peer: claim.peer, Text: "gw",
			Attrs: map[string]any{zrelog.AttrMember: "gw", zrelog.AttrPeerMember: "gw"},
		}))
		r := sink.find(t, "the claim", func(r *zrelog.Record) bool { return r.Node == liar.ID() && r.Seq == seq })
		if r.Name != "s1" || r.Text != claim.text || r.Attrs[zrelog.AttrMember] != "s1" || r.Attrs[zrelog.AttrPeerMember] != claim.peerMember {
			t.Errorf("claim %d is stored as %+v", i, r)
		}
	}
}

func TestAnOpenMeshHasNoMembers(t *testing.T) {
	cfg := mesh(t)
	var sink memory
	collect(t, cfg, Config{Sink: &sink})
	n, reporter := node(t, cfg, "mallory", zrelog.Options{})
	reporter.Log(zrelog.Info, "hello", map[string]any{zrelog.AttrMember: "gw", "kept": true})
	if r := sink.text(t, n, "hello"); len(r.Attrs) != 1 || r.Attrs["kept"] != true {
		t.Errorf("stored %+v", r)
	}
}
