package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestAnOwnerThatCausesTooMuchWorkIsLogged(t *testing.T) {
	c := newCrowdAround(t, Config{Groups: []string{"g"}})
	c.isThirdParty = true
	elect := func(from *Accepted, seq int) {
		m := zre.Msg{Kind: zre.KindElect, Seq: uint16(seq), Group: "g", Node: from.Peer.String()}
		c.step(&Read{Link: from.Link, Msgs: []zre.Msg{m}})
	}
	member := zre.Hello{Groups: []string{"g"}}
	for range crowdSize {
		elect(c.enter(honestUser, member), 2)
	}
	greedy := c.enter(greedyUser, member)
	isWarning := func(n Note) bool { return n.Peer == greedy.Peer && strings.Contains(n.Text, "too much work") }
	for i := range 2 * burstSends / crowdSize {
		elect(greedy, 2+i)
		if slices.ContainsFunc(c.fx.Notes, isWarning) {
			return
		}
	}
	t.Error("no note reports that the owner's election waves are ignored")
}
