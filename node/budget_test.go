package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// checkCharges checks that each owner is charged for exactly what its peers have announced.
func checkCharges(e *Engine) error {
	var want fairshare.Ledger
	for _, p := range e.peers.sorted {
		bytes := announcedBytes(p.profile.name, p.profile.headers, p.profile.groups) + introductionCost*len(p.introductions())
		want.Add(p.charge.owner, int64(bytes))
	}
	isWrong := func(p *peer) bool { return e.budget.ownerBytes.Held(p.charge.owner) != want.Held(p.charge.owner) }
	if e.budget.ownerBytes.Total() != want.Total() || slices.ContainsFunc(e.peers.sorted, isWrong) {
		return fmt.Errorf("owners are charged %v, want %v", e.budget.ownerBytes, want)
	}
	return nil
}

// crowd connects any number of nodes to an engine.
type crowd struct {
	e     *Engine
	fx    Effects
	nodes int
	now   mono.Time

	isThirdParty bool // its nodes run other implementations
}

func newCrowd(t *testing.T, key curve.Key) *crowd { return newCrowdAround(t, Config{Key: key}) }

func newCrowdAround(t *testing.T, cfg Config) *crowd {
	cfg.ID = zre.ID{0xFF}
	cfg.Port = 9
	e, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	c := &crowd{e: e}
	e.Start(0, &c.fx)
	t.Cleanup(func() {
		if err := checkCharges(e); err != nil {
			t.Error(err)
		}
	})
	return c
}

func (c *crowd) step(in Input) {
	c.fx.Reset()
	c.e.Step(c.now, in, &c.fx)
}

// greet lets a new node of the given user send h. In a secure mesh, each node has its own address.
func (c *crowd) greet(user byte, h zre.Hello) *Accepted {
	c.nodes++
	high, low := byte(c.nodes>>8), byte(c.nodes)
	in := &Accepted{Link: Link(2 * c.nodes), Peer: zre.ID{user, high, low}}
	addr := netip.AddrFrom4([4]byte{10, user, 0, 1})
	if c.e.cfg.secure() {
		addr = netip.AddrFrom4([4]byte{10, user, high, low})
		in.Key = curve.Key{user}
		h.Headers = append(zre.Headers{{Name: zre.KeyHeader, Value: in.Key.String()}}, h.Headers...)
	}
	in.Remote = netip.AddrPortFrom(addr, uint16(1000+c.nodes))
	h.Endpoint = endpointOf(in.Remote).String()
	c.step(in)
	c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindHello, Seq: 1, Hello: &h}}})
	return in
}

// enter is like greet, and also completes the dial to the node.
func (c *crowd) enter(user byte, h zre.Hello) *Accepted {
	in := c.greet(user, h)
	for _, d := range c.fx.Dials {
		if d.Peer == in.Peer {
			up := &Up{Link: d.Link, Local: netip.MustParseAddrPort("10.0.0.1:3"), Remote: in.Remote}
			if !c.isThirdParty {
				up.Peer = in.Peer
				up.Preambles = true
			}
			c.step(up)
			break
		}
	}
	return in
}

// largestHello reaches the limits on groups, and nearly that on headers.
func largestHello() zre.Hello {
	h := zre.Hello{Headers: zre.Headers{{Name: "X", Value: strings.Repeat("x", 63<<10)}}}
	for i := range DefaultGroups {
		h.Groups = append(h.Groups, fmt.Sprintf("%0255d", i))
	}
	return h
}

func TestOneOwnerCannotAnnounceMoreThanItsBudget(t *testing.T) {
	for name, key := range map[string]curve.Key{"per address": {}, "per key": {0xFF}} {
		t.Run(name, func(t *testing.T) {
			c := newCrowd(t, key)
			h := largestHello()
			joiner := c.enter(1, zre.Hello{})
			accepted := 0
			for range 100 {
				if c.e.SaidHello(c.greet(1, h).Peer) {
					accepted++
				}
			}
			if accepted < 75 || accepted > 80 {
				t.Errorf("%d of 100 nodes were accepted, want 75 to 80", accepted)
			}
			for i, group := range h.Groups {
				c.step(&Read{Link: joiner.Link, Msgs: []zre.Msg{{Kind: zre.KindJoin, Seq: uint16(i + 2), Status: byte(i + 1), Group: group}}})
			}
			if c.e.SaidHello(joiner.Peer) {
				t.Error("JOIN bypasses the budget")
			}
			if !c.e.SaidHello(c.greet(2, h).Peer) {
				t.Error("another owner's node was refused")
			}
		})
	}
}

func TestASmallNodeFitsBesideAGreedyOneOfItsOwner(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	modest := c.enter(1, zre.Hello{})
	largest := largestHello()
	for range 80 {
		c.greet(1, largest)
	}
	for range 1000 {
		c.greet(1, zre.Hello{Groups: largest.Groups[:2]})
	}
	if c.e.budget.fits(c.e.peers.get(modest.Peer).charge.owner, 1) {
		t.Fatal("the budget is not used up")
	}
	c.step(&Read{Link: modest.Link, Msgs: []zre.Msg{{Kind: zre.KindJoin, Seq: 2, Status: 1, Group: "CHAT"}}})
	if !c.e.SaidHello(modest.Peer) {
		t.Error("a node with one group was disconnected")
	}
	if !c.e.SaidHello(c.greet(1, zre.Hello{Name: "late"}).Peer) {
		t.Error("a node without groups was refused")
	}
}

func TestANewHelloReplacesOnlyAChargeToTheSameOwner(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	h := largestHello()
	resident := c.enter(1, h)
	stranger := c.enter(2, h)
	for range 80 { // these exhaust the budget of the resident's address
		c.greet(1, h)
	}
	isOverBudget := func(id zre.ID) bool {
		c.nodes++
		in := &Accepted{Link: Link(2 * c.nodes), Peer: id, Remote: resident.Remote}
		h.Endpoint = endpointOf(in.Remote).String()
		c.step(in)
		c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindHello, Seq: 1, Hello: &h}}})
		return slices.ContainsFunc(c.fx.Notes, func(n Note) bool { return n.Text == overBudgetText })
	}
	if isOverBudget(resident.Peer) {
		t.Error("a node that reconnects is charged twice")
	}
	if !isOverBudget(stranger.Peer) {
		t.Error("a node that moves to the address bypasses its budget")
	}
}

func TestOneOwnerCannotUseUpTheIntroductions(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	c.e.cfg.Limits.Peers = 1024
	introduce := func(relay *Accepted, count int) {
		in := &Read{Link: relay.Link}
		for i := range count {
			text := fmt.Sprintf("%s %s -", verbPeer, zre.ID{0xAA, byte(i >> 8), byte(i)})
			in.Msgs = append(in.Msgs, zre.Msg{Kind: zre.KindLeader, Seq: uint16(i + 2), Group: pathGroup, Node: text})
		}
		c.step(in)
	}
	var relays []*Accepted
	for range 20 {
		relays = append(relays, c.enter(1, zre.Hello{}))
	}
	honest := c.enter(2, zre.Hello{})
	for _, relay := range relays {
		introduce(relay, 1000)
	}
	if c.e.introduced.count != maxIntroductions/4 {
		t.Errorf("one owner has %d introductions, want %d", c.e.introduced.count, maxIntroductions/4)
	}
	introduce(honest, 1)
	if len(c.e.peers.get(honest.Peer).introductions()) != 1 {
		t.Error("another owner's introduction was ignored")
	}
}

func TestAnIPv6NetworkIsOneOwner(t *testing.T) {
	e := newCrowd(t, curve.Key{}).e
	ownerAt := func(addr string) fairshare.Owner { return (&inbound{remote: netip.MustParseAddr(addr)}).owner(e.cfg) }
	if ownerAt("2001:db8:0:1::1") != ownerAt("2001:db8:0:1:ffff::2") {
		t.Error("two addresses of one /64 network have different owners")
	}
	if ownerAt("2001:db8:0:1::1") == ownerAt("2001:db8:0:2::1") {
		t.Error("two /64 networks have the same owner")
	}
	if ownerAt("::ffff:10.0.0.1") == ownerAt("::ffff:10.0.0.2") {
		t.Error("two IPv4 addresses have the same owner")
	}
}

func TestPendingMessagesOfOneOwnerCloseOnlyItsOwnPeers(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	content := make([]byte, 2<<20)
	whisper := func(from *Accepted, size int) {
		c.step(&Read{Link: from.Link, Msgs: []zre.Msg{{Kind: zre.KindWhisper, Seq: 2, Content: [][]byte{content[:size]}}}})
	}
	honest := c.greet(2, zre.Hello{})
	whisper(honest, 2<<20)
	for range 100 {
		whisper(c.greet(1, zre.Hello{}), 1<<20)
	}
	if !c.e.SaidHello(honest.Peer) {
		t.Error("the peer with the largest message was closed")
	}
	if c.e.pendingBytes > maxPendingTotal {
		t.Errorf("%d bytes are pending", c.e.pendingBytes)
	}
}
