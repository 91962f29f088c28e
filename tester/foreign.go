package tester

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// Kind is an implementation of ZRE.
type Kind uint8

// The implementations. For third-party implementations, the simulator models only the behavior that
// a peer can observe.
const (
	Ours     Kind = iota
	C             // zyre and CZMQ
	Pyre          // Python
	ZyreJS        // JavaScript
	GoZeroMQ      // go-zeromq/zyre
)

var kindNames = [...]string{Ours: "ours", C: "c", Pyre: "pyre", ZyreJS: "zyre.js", GoZeroMQ: "go-zeromq"}

// String returns a short name.
func (k Kind) String() string { return kindNames[k] }

// impl returns the name in a history, which is empty for our nodes.
func (k Kind) impl() string {
	if k == Ours {
		return ""
	}
	return k.String()
}

// behavior describes the differences between implementations.
type behavior struct {
	evasive, expired time.Duration
	wrap             uint16 // the sequence number after which 0 follows
	statusWrap       byte   // the group status after which 0 follows
	beaconsKeepAlive bool
	stallsOnGap      bool // after a sequence gap, it waits forever instead of removing the peer
	unknown          unknownID
	asserts          bool // a wrong group status aborts the process
	goodbyeBeacon    bool
	votes            bool // it takes part in elections
	purges           bool // a peer is removed when another one has its endpoint
}

// unknownID is how an implementation treats a message type that RFC 36 does not define.
type unknownID uint8

const (
	unknownCounts  unknownID = iota // it counts like any message
	unknownRemoves                  // its sequence is read as 0
	unknownSkipped                  // it is not counted
)

var behaviorOf = [...]behavior{
	C: {
		evasive: 5 * time.Second, expired: 30 * time.Second, wrap: 65535, statusWrap: 255,
		unknown: unknownCounts, asserts: true, goodbyeBeacon: true, votes: true,
	},
	Pyre: {
		evasive: 10 * time.Second, expired: 30 * time.Second, wrap: 65534, statusWrap: 255,
		beaconsKeepAlive: true, unknown: unknownRemoves, asserts: true, goodbyeBeacon: true, purges: true,
	},
	ZyreJS: {
		evasive: 5 * time.Second, expired: 30 * time.Second, wrap: 65534, statusWrap: 254,
		beaconsKeepAlive: true, unknown: unknownSkipped, goodbyeBeacon: true,
	},
	GoZeroMQ: {
		evasive: 3 * time.Second, expired: 5 * time.Second, wrap: 65535, statusWrap: 255,
		beaconsKeepAlive: true, stallsOnGap: true, unknown: unknownCounts, asserts: true,
	},
}

// foreign is a node of another implementation. It makes the same effects as an engine, so
// the network treats both alike.
type foreign struct {
	behavior
	cfg    node.Config
	own    []string
	status byte
	peers  []*foreignPeer // by ID
	ins    []foreignIn
	outs   map[node.Link]*foreignPeer
	link   node.Link
	beacon mono.Time
	reap   mono.Time
	ended  bool
	reader slowReader
	// ballots are its elections, in the order of their start. strayVoter is a peer that
	// sent it a vote although it knows no elections.
	ballots    []*cElection
	strayVoter zre.ID
	// crash is what aborts the process, and crashBy the sender of the message.
	crash   string
	crashBy zre.ID
}

// foreignIn is a connection to its inbox.
type foreignIn struct {
	link node.Link
	id   zre.ID
}

// foreignPeer is a DEALER, and what is known of the node behind it.
type foreignPeer struct {
	id          zre.ID
	endpoint    zre.Endpoint
	out         node.Link
	up          bool
	queue       []zre.Msg // messages that libzmq keeps while it is not connected
	seq         uint16
	reconnectAt mono.Time // when libzmq connects again, or Never

	ready     bool // HELLO was read
	want      uint16
	status    byte
	groups    []string
	name      string
	lastHeard mono.Time
}

func byForeign(p *foreignPeer, id zre.ID) int { return p.id.Compare(id) }

func newForeign(k Kind, cfg *node.Config) *foreign {
	f := &foreign{behavior: behaviorOf[k], cfg: *cfg, outs: map[node.Link]*foreignPeer{}, link: 1}
	f.own = slices.Concat(cfg.Groups, cfg.Contest)
	f.status = byte(len(f.own))
	f.cfg.Interval = cmp.Or(cfg.Interval, node.DefaultInterval)
	return f
}

func (f *foreign) peer(id zre.ID) *foreignPeer {
	if i, found := slices.BinarySearchFunc(f.peers, id, byForeign); found {
		return f.peers[i]
	}
	return nil
}

// Start sends the first beacon.
func (f *foreign) Start(now mono.Time, fx *node.Effects) {
	f.beacon = now
	f.reap = now.Add(time.Second)
	f.tick(now, fx)
}

// Next returns when Step needs a Tick.
func (f *foreign) Next() mono.Time {
	if f.ended {
		return mono.Never
	}
	at := f.beacon.Min(f.reap).Min(f.reader.dueAt())
	for _, p := range f.peers {
		at = at.Min(p.reconnectAt)
	}
	return at
}

func (f *foreign) tick(now mono.Time, fx *node.Effects) {
	f.readQueued(now, fx)
	if now >= f.beacon {
		f.beacon = now.Add(f.cfg.Interval)
		fx.Beacons = append(fx.Beacons, node.Beacon{Port: f.cfg.Port})
	}
	for _, p := range f.peers {
		if now >= p.reconnectAt {
			p.reconnectAt = mono.Never
			f.dial(p, fx)
		}
	}
	if now < f.reap {
		return
	}
	f.reap = now.Add(time.Second)
	for _, p := range slices.Clone(f.peers) {
		switch quiet := now.Sub(p.lastHeard); {
		case quiet >= f.expired:
			f.remove(p, fx)
		case quiet >= f.evasive:
			f.send(p, zre.Msg{Kind: zre.KindPing}, fx)
		}
	}
}

// Step handles an input.
func (f *foreign) Step(now mono.Time, in node.Input, fx *node.Effects) {
	if f.ended {
		return
	}
	switch in := in.(type) {
	case *node.Heard:
		f.heard(now, in, fx)
	case *node.Up:
		if p := f.outs[in.Link]; p != nil {
			p.up = true
			for i := range p.queue {
				fx.Sends = append(fx.Sends, node.Send{Link: p.out, Seq: p.queue[i].Seq, Msg: &p.queue[i]})
			}
			p.queue = nil
		}
	case *node.Accepted:
		// ROUTER_HANDOVER: the new connection takes the identity over, and unread messages are discarded.
		f.reader.discard(in.Peer)
		for _, l := range f.ins {
			if l.id == in.Peer {
				fx.Closes = append(fx.Closes, node.Close{Link: l.link, Reason: "handover"})
			}
		}
		f.ins = slices.DeleteFunc(f.ins, func(l foreignIn) bool { return l.id == in.Peer })
		f.ins = append(f.ins, foreignIn{in.Link, in.Peer})
	case *node.Lost:
		f.lost(now, in)
	case *node.Read:
		f.read(now, in, fx)
	}
	f.tick(now, fx)
}

func (f *foreign) heard(now mono.Time, in *node.Heard, fx *node.Effects) {
	p := f.peer(in.Beacon.ID)
	switch {
	case in.Beacon.ID == f.cfg.ID:
	case in.Beacon.Port == 0:
		if p != nil {
			f.remove(p, fx)
		}
	case p == nil:
		f.meet(now, in.Beacon.ID, zre.Endpoint{Host: in.From.String(), Port: in.Beacon.Port}, fx)
	case f.beaconsKeepAlive:
		p.lastHeard = now
	}
}

// meet adds a peer: its DEALER connects, and HELLO is queued immediately.
func (f *foreign) meet(now mono.Time, id zre.ID, at zre.Endpoint, fx *node.Effects) *foreignPeer {
	// Another node had this endpoint: its DEALER is closed silently.
	for _, q := range slices.Clone(f.peers) {
		switch {
		case q.endpoint != at:
		case f.purges:
			f.remove(q, fx)
		default:
			f.hangUp(q, fx)
			q.ready = false
		}
	}
	p := &foreignPeer{id: id, endpoint: at, lastHeard: now, reconnectAt: mono.Never}
	i, _ := slices.BinarySearchFunc(f.peers, id, byForeign)
	f.peers = slices.Insert(f.peers, i, p)
	f.dial(p, fx)
	f.send(p, zre.Msg{Kind: zre.KindHello, Status: f.status, Hello: &zre.Hello{
		Endpoint: (zre.Endpoint{Host: f.home(), Port: f.cfg.Port}).String(), Groups: slices.Clone(f.own), Name: f.cfg.Name,
	}}, fx)
	return p
}

func (f *foreign) home() string { return f.cfg.Advertise[0].Host }

func (f *foreign) dial(p *foreignPeer, fx *node.Effects) {
	p.out = f.link
	p.up = false
	f.link += 2
	f.outs[p.out] = p
	fx.Dials = append(fx.Dials, node.Dial{Link: p.out, Peer: p.id, Endpoints: []zre.Endpoint{p.endpoint}})
}

// hangUp closes a DEALER and drops its queue, as LINGER is 0.
func (f *foreign) hangUp(p *foreignPeer, fx *node.Effects) {
	if f.outs[p.out] != nil {
		delete(f.outs, p.out)
		fx.Closes = append(fx.Closes, node.Close{Link: p.out, Reason: "removed"})
	}
	p.up = false
	p.queue = nil
	p.reconnectAt = mono.Never
}

func (f *foreign) remove(p *foreignPeer, fx *node.Effects) {
	f.hangUp(p, fx)
	f.peerLeft(p, fx)
	f.peers = slices.DeleteFunc(f.peers, func(q *foreignPeer) bool { return q == p })
	if p.ready {
		fx.Events = append(fx.Events, node.Event{Kind: node.Exit, Peer: p.id, Name: p.name})
	}
}

// lost handles a broken connection: libzmq reconnects automatically, and continues with the next sequence number.
func (f *foreign) lost(now mono.Time, in *node.Lost) {
	f.ins = slices.DeleteFunc(f.ins, func(l foreignIn) bool { return l.link == in.Link })
	if p := f.outs[in.Link]; p != nil {
		delete(f.outs, in.Link)
		p.up = false
		p.reconnectAt = now.Add(100 * time.Millisecond)
	}
}

// send numbers a message, and queues it while there is no connection.
func (f *foreign) send(p *foreignPeer, m zre.Msg, fx *node.Effects) {
	if p.seq == f.wrap {
		p.seq = 0
	} else {
		p.seq++
	}
	m.Seq = p.seq
	switch {
	case p.up:
		fx.Sends = append(fx.Sends, node.Send{Link: p.out, Seq: m.Seq, Msg: &m})
	case f.outs[p.out] != nil || p.reconnectAt != mono.Never:
		p.queue = append(p.queue, m)
	}
}

// Do carries out a command.
func (f *foreign) Do(_ mono.Time, c node.Command, fx *node.Effects) error {
	if f.ended {
		return node.ErrClosed
	}
	switch c := c.(type) {
	case *node.WhisperTo:
		p := f.peer(c.Peer)
		if p == nil || !p.ready {
			return node.ErrUnknownPeer
		}
		f.send(p, zre.Msg{Kind: zre.KindWhisper, Content: c.Content}, fx)
	case *node.ShoutTo:
		for _, p := range f.peers {
			if slices.Contains(p.groups, c.Group) {
				f.send(p, zre.Msg{Kind: zre.KindShout, Group: c.Group, Content: c.Content}, fx)
			}
		}
	case *node.JoinGroup:
		f.own = append(f.own, c.Group)
		f.changed(zre.KindJoin, c.Group, fx)
	case *node.LeaveGroup:
		f.own = slices.DeleteFunc(f.own, func(g string) bool { return g == c.Group })
		f.changed(zre.KindLeave, c.Group, fx)
	case *node.StopNode:
		f.ended = true
		if f.goodbyeBeacon {
			fx.Beacons = append(fx.Beacons, node.Beacon{})
		}
		fx.Events = append(fx.Events, node.Event{Kind: node.Stop, Peer: f.cfg.ID})
	default:
		return fmt.Errorf("no such command: %s", c)
	}
	return nil
}

func (f *foreign) changed(k zre.Kind, group string, fx *node.Effects) {
	if f.status == f.statusWrap {
		f.status = 0
	} else {
		f.status++
	}
	for _, p := range f.peers {
		f.send(p, zre.Msg{Kind: k, Group: group, Status: f.status}, fx)
	}
}
