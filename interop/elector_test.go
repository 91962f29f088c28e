//go:build interop

package interop

import (
	"context"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

// elector is a fake peer that elects like the C implementation: it counts votes and compares
// the count with the number of members. It is a candidate in group G and connected to several
// nodes.
type elector struct {
	*fake
	members []*mailbox
	running *election
	leader  zyre.ID // as of its last LEADER event
}

type mailbox struct {
	id     zyre.ID
	dealer string
	seq    uint16
}

type election struct {
	caw        zyre.ID
	parent     *mailbox
	erec, lrec int
}

// meet exchanges HELLO with a node of ours, which is in G too.
func (c *elector) meet(ctx context.Context, o *ours) {
	c.t.Helper()
	c.connect(o.Endpoints()[0])
	m := &mailbox{id: o.ID(), dealer: c.dealer}
	c.members = append(c.members, m)
	c.say(m, helloID, c.hello(1, "G"))
	c.await(ctx, "message", c.from(m, helloID))
	o.await(ctx, zyre.Join, c.id)
	c.initiate()
}

func (c *elector) from(m *mailbox, kind byte) func(*programEvent) bool {
	return func(e *programEvent) bool {
		return string(e.Identity) == string(identity(m.id)) && e.Frames[0].Content[2] == kind
	}
}

func (c *elector) say(m *mailbox, kind byte, body []byte) {
	c.dealer, c.seq = m.dealer, m.seq
	c.send(kind, body)
	m.seq = c.seq
}

func (c *elector) sayAll(but *mailbox, kind byte, id zyre.ID) {
	for _, m := range c.members {
		if m != but {
			c.say(m, kind, vote("G", id))
		}
	}
}

func (c *elector) initiate() {
	c.running, c.leader = &election{caw: c.id}, zyre.ID{}
	c.sayAll(nil, elect, c.id)
}

// step handles the next vote as C does.
func (c *elector) step(ctx context.Context) {
	c.t.Helper()
	m := c.await(ctx, "message", func(e *programEvent) bool {
		return e.Frames[0].Content[2] == elect || e.Frames[0].Content[2] == leader
	})
	b := m.Frames[0].Content
	id, err := zyre.ParseID(string(b[len(b)-32:]))
	if err != nil || string(b[headSize:]) != string(vote("G", id)) {
		c.t.Fatalf("a vote of %q: %v", b, err)
	}
	i := slices.IndexFunc(c.members, func(x *mailbox) bool { return string(identity(x.id)) == string(m.Identity) })
	if i < 0 {
		c.t.Fatalf("a vote of a stranger, %x", m.Identity)
	}
	if c.running == nil {
		c.running = &election{}
	}
	if b[2] == elect {
		c.elect(c.members[i], id)
	} else {
		c.lead(id)
	}
}

func (c *elector) elect(from *mailbox, id zyre.ID) {
	el := c.running
	if el.caw.IsZero() || id.Compare(el.caw) < 0 {
		*el = election{caw: id, parent: from}
		c.sayAll(from, elect, id)
	}
	if id != el.caw {
		return
	}
	if el.erec++; el.erec != len(c.members) {
		return
	}
	if el.caw == c.id {
		c.sayAll(nil, leader, el.caw)
	} else {
		c.say(el.parent, elect, vote("G", el.caw))
	}
}

func (c *elector) lead(id zyre.ID) {
	el := c.running
	if el.caw.IsZero() {
		return
	}
	if id != c.id && el.lrec == 0 {
		c.sayAll(nil, leader, el.caw)
	}
	if el.lrec++; el.lrec == len(c.members) {
		c.running, c.leader = nil, id
	}
}

// left removes a member that has left.
func (c *elector) left(o *ours) {
	c.members = slices.DeleteFunc(c.members, func(m *mailbox) bool { return m.id == o.ID() })
	if c.leader == o.ID() {
		c.initiate()
	}
}

// ends waits for the end of the election, as C sees it.
func (c *elector) ends(ctx context.Context, want zyre.ID) {
	c.t.Helper()
	for c.leader.IsZero() {
		c.step(ctx)
	}
	if c.leader != want {
		c.t.Errorf("to C, %v leads, not %v", c.leader, want)
	}
}

// One C node and three of ours hold an election. The lowest ID is one of ours; after that node
// has left, the C node has the lowest.
func TestACNodeElectsWithUs(t *testing.T) {
	c := &elector{fake: startFake(t, plainID)}
	first := startOurs(t, zyre.Config{Name: "first", ID: lowID, Contest: []string{"G"}})
	second := startOurs(t, zyre.Config{Name: "second", ID: highID, Contest: []string{"G"}})
	third := startOurs(t, zyre.Config{Name: "third", Groups: []string{"G"}})
	all := []*ours{first, second, third}
	ctx := within(t, stepTimeout)
	for _, o := range all {
		c.meet(ctx, o)
	}
	c.ends(ctx, first.ID())
	for _, o := range all {
		o.await(ctx, zyre.Leader, first.ID(), inGroup("G"))
	}
	first.close()
	c.left(first)
	c.ends(ctx, c.id)
	for _, o := range all[1:] {
		o.await(ctx, zyre.Leader, c.id, inGroup("G"))
		o.refute(zyre.Exit, c.id)
		if id, ok := o.Leader("G"); !ok || id != c.id {
			t.Errorf("%s says that %v leads, %v", o.Name(), id, ok)
		}
	}
}
