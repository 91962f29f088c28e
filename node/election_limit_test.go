package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestPeersCanStartOnlyALimitedNumberOfElections(t *testing.T) {
	const limit = 4096
	c := newCrowdAround(t, Config{Groups: []string{"ours"}, Limits: Limits{Groups: 2 * limit}})
	groups := []string{"ours", "unused", "extra"}
	for i := range limit {
		groups = append(groups, fmt.Sprintf("%04d", i))
	}
	voter := c.enter(1, zre.Hello{Groups: groups})
	seq := uint16(1)
	isIgnored := func(group string, id zre.ID) bool {
		seq++
		c.step(&Read{Link: voter.Link, Msgs: []zre.Msg{{Kind: zre.KindElect, Seq: seq, Group: group, Node: id.String()}}})
		return strings.Contains(c.fx.String(), "too many groups have elections")
	}
	isIgnored("unused", zre.ID{0xAA}) // this adds no contender, so it does not count
	for _, group := range groups[3:] {
		if isIgnored(group, voter.Peer) {
			t.Fatalf("the vote in group %s is ignored below the limit", group)
		}
	}
	if !isIgnored("extra", voter.Peer) {
		t.Error("an election beyond the limit was started")
	}
	if isIgnored("0000", voter.Peer) {
		t.Error("a vote in an existing election is ignored")
	}
	if isIgnored("ours", voter.Peer) {
		t.Error("a vote in a group of this node is ignored")
	}
}
