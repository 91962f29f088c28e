package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// The users of these tests. Each has its own address.
const (
	greedyUser = 1
	honestUser = 2
	crowdSize  = 100
)

// burstSends is the most messages that one owner can cause at once.
const burstSends = int(fairshare.WorkBurst/sendTime) + 3*crowdSize

// countSends returns the messages of the last step whose text begins with prefix, and reports them as written.
func (c *crowd) countSends(prefix string) (count int) {
	var written Effects
	for _, s := range c.fx.Sends {
		if s.Msg != nil && s.Msg.Node != "" && strings.HasPrefix(s.Msg.Node, prefix) {
			count++
			c.e.wrote(c.now, &Wrote{Link: s.Link, Msgs: 1, Bytes: zre.HeadSize(s.Msg)}, &written)
		}
	}
	return count
}

func TestRepeatedSessionsCannotMakeARelayFloodItsPeers(t *testing.T) {
	c := newCrowdAround(t, Config{Relay: true})
	for range crowdSize {
		c.enter(honestUser, zre.Hello{})
	}
	sent := 0
	for range 2 * burstSends / (3 * crowdSize) {
		in := c.enter(greedyUser, zre.Hello{})
		sent += c.countSends("")
		c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindGoodbye, Seq: 2}}})
		sent += c.countSends("")
	}
	if sent > burstSends {
		t.Errorf("one owner has caused %d messages at once, want at most %d", sent, burstSends)
	}

	late := c.enter(greedyUser, zre.Hello{})
	c.enter(honestUser, zre.Hello{})
	if got := c.countSends(verbPeer); got != 2*crowdSize {
		t.Errorf("a node of another owner has caused %d introductions, want %d", got, 2*crowdSize)
	}
	dueAt := c.e.budget.workDueAt(c.e.peers.get(late.Peer))
	if c.e.Next() > dueAt {
		t.Errorf("the next tick is at %v, but the introduction is due at %v", c.e.Next(), dueAt)
	}
	c.now = dueAt
	c.step(&Tick{})
	if got := c.countSends(verbPeer + " " + late.Peer.String()); got != crowdSize+1 {
		t.Errorf("the postponed node was introduced to %d peers, want %d", got, crowdSize+1)
	}
}

func TestRestartedWavesCannotFloodTheElectorate(t *testing.T) {
	c := newCrowdAround(t, Config{Groups: []string{"g"}})
	c.isThirdParty = true
	elect := func(from *Accepted, seq int) {
		m := voteMsg(zre.KindElect, "g", from.Peer)
		m.Seq = uint16(seq)
		c.step(&Read{Link: from.Link, Msgs: []zre.Msg{*m}})
	}
	member := zre.Hello{Groups: []string{"g"}}
	for range crowdSize {
		elect(c.enter(honestUser, member), 2)
	}
	greedy := c.enter(greedyUser, member)
	sent := 0
	for i := range 2 * burstSends / crowdSize {
		elect(greedy, 2+i)
		sent += c.countSends("")
	}
	if sent < burstSends/2 || sent > burstSends {
		t.Errorf("one owner has caused %d messages at once, want nearly %d", sent, burstSends)
	}
	lowest := c.enter(0, member)
	elect(lowest, 2)
	if got := c.countSends(lowest.Peer.String()); got != crowdSize+1 {
		t.Errorf("the wave of another owner was passed to %d members, want %d", got, crowdSize+1)
	}
}

func TestIntroducedPeersWaitForTheBudgetOfTheirRelay(t *testing.T) {
	c := newCrowdAround(t, Config{})
	relay := c.enter(greedyUser, zre.Hello{})
	id := zre.ID{0xAA}
	c.e.budget.work.Charge(c.now, c.e.peers.get(relay.Peer).charge.owner, fairshare.WorkBurst+time.Millisecond)
	text := fmt.Sprintf("%s %s - tcp://10.9.9.9:9", verbPeer, id)
	c.step(&Read{Link: relay.Link, Msgs: []zre.Msg{{Kind: zre.KindLeader, Seq: 2, Group: pathGroup, Node: text}}})
	if c.e.peers.get(id) != nil {
		t.Fatal("the peer was added while its relay was over its budget")
	}
	before := fairshare.Charged()
	for c.e.peers.get(id) == nil && c.now < mono.Time(manyHintsBackoff) {
		c.now = max(c.now, c.e.Next())
		c.step(&Tick{})
	}
	if c.e.peers.get(id) == nil || fairshare.Charged() == before {
		t.Error("the peer was not added and charged later")
	}
}
