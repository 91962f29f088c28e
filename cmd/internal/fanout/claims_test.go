package fanout

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

type (
	pending = []hooks.Pending
	origins = map[zyre.ID]hooks.Origin
)

func claimsOf(before view, later ...view) *claims {
	c := newClaims(before)
	c.expect(before, 1)
	for _, v := range later {
		c.update(v)
	}
	return c
}

func TestOnlyAPendingNodeHasAClaimOfItsOwn(t *testing.T) {
	bob, other := zyre.ID{1}, zyre.ID{2}
	at := func(id zyre.ID) view { return view{NodeAt: map[string]zyre.ID{"there": id}} }
	silent := view{pending: pending{{Address: "there"}}}
	closed := view{pending: pending{{Address: "there", HasRefused: true}}}
	handshake := view{Handshakes: []string{"there"}}
	for name, c := range map[string]struct {
		*claims
		want serial
	}{
		"pending":                     {claimsOf(view{pending: pending{{ID: bob}}}), 1},
		"pending later":               {claimsOf(view{}, view{pending: pending{{ID: bob}}}), never},
		"refused":                     {claimsOf(view{pending: pending{{ID: bob, HasRefused: true}}}), never},
		"first at an address":         {claimsOf(silent, silent, at(bob), view{}), 1},
		"second at an address":        {claimsOf(silent, at(other), at(bob)), never},
		"at a closed port":            {claimsOf(closed, at(bob)), never},
		"at a port that closed later": {claimsOf(silent, closed, at(bob)), never},
		"at another node's address":   {claimsOf(view{pending: pending{{ID: other, Address: "there"}}}, at(bob)), never},
		"at a configured address":     {claimsOf(view{pending: pending{{ID: other, Address: "there", IsConfigured: true}}}, at(bob)), 1},
		"in a handshake":              {claimsOf(handshake, at(bob)), 1},
	} {
		check.Equal(t, name, c.nodes.of(bob), c.want)
	}
}

func TestWhatWasPendingLeadsToOthersOnceItHasAnswered(t *testing.T) {
	bob, slow := zyre.ID{1}, zyre.ID{2}
	hub := view{pending: pending{{Kind: hooks.PendingHub, Address: "hub"}}}
	seed := view{pending: pending{{Kind: hooks.PendingSeed, Address: "seed"}}}
	dialed := view{pending: pending{{ID: slow}}}
	entered := func(as hooks.Origin, announced int) view {
		return view{Peers: origins{slow: as}, leaves: node.LeafStatus{Announced: announced}}
	}
	relay := entered(hooks.Origin{IsRelay: true}, 0)
	gateway := entered(hooks.Origin{}, 1)
	withBob := view{Peers: origins{bob: {}}, pending: hub.pending}
	for name, c := range map[string]struct {
		*claims
		introduced, leaf serial
	}{
		"silent hub":           {claimsOf(hub, hub), never, never},
		"hub":                  {claimsOf(hub, view{}), 1, never},
		"seed":                 {claimsOf(seed, view{}), 1, never},
		"silent node":          {claimsOf(dialed, dialed), never, never},
		"ordinary node":        {claimsOf(dialed, entered(hooks.Origin{}, 0)), never, never},
		"leaf":                 {claimsOf(dialed, entered(hooks.Origin{IsLeaf: true}, 1)), never, never},
		"relay":                {claimsOf(dialed, relay), 1, never},
		"gateway":              {claimsOf(dialed, gateway), never, 1},
		"connected relay":      {claimsOf(relay, relay), never, never},
		"arriving leaves":      {claimsOf(view{leaves: node.LeafStatus{IsIncomplete: true}}), never, 1},
		"new gateway":          {claimsOf(view{}, gateway), never, never},
		"gateway behind a hub": {claimsOf(hub, entered(hooks.Origin{IsIntroduced: true}, 1)), 1, 1},
		"connected before":     {claimsOf(withBob, view{}), never, never},
	} {
		check.Equal(t, name+": introduced", c.indirect(bob, hooks.Origin{IsIntroduced: true}), c.introduced)
		check.Equal(t, name+": leaf", c.indirect(bob, hooks.Origin{IsLeaf: true}), c.leaf)
		check.Equal(t, name+": found by a beacon", c.indirect(bob, hooks.Origin{}), never)
	}
}
