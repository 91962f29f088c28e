package tester

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// app is the application of a node. Like the tester of the ZeroMQ Guide, it greets peers that
// enter, answers some messages, and joins and leaves groups. It numbers what it sends, and records
// everything it does and sees.
type app struct {
	*host
	rng     *rand.Rand
	peers   []*known // the visible peers, sorted by ID
	own     []string // the groups that this node has joined
	met     map[zre.ID]uint32
	sent    uint64
	toPeer  map[zre.ID]uint64
	toGroup map[string]uint64

	reading   bool // false: the application has stopped receiving
	unread    int  // messages it has not received
	quiet     bool // it sends nothing more
	isLeaving bool // it is shutting down
}

// known describes a visible peer.
type known struct {
	id     zre.ID
	name   string
	groups []string // sorted
	state  node.State
}

func byKnown(k *known, id zre.ID) int { return k.id.Compare(id) }

func newApp(h *host) *app {
	return &app{
		host: h, rng: rand.New(rand.NewPCG(h.sc.Seed+1, uint64(h.spec.N)<<32|uint64(h.run))), reading: true, quiet: h.sc.Talk.Every == 0,
		met: map[zre.ID]uint32{}, toPeer: map[zre.ID]uint64{}, toGroup: map[string]uint64{},
	}
}

// groupNames are the groups that applications join and leave.
var groupNames = [...]string{"ZERO", "ONE", "TWO", "THREE", "FOUR", "FIVE", "SIX", "SEVEN", "EIGHT", "NINE"}

func (a *app) later() {
	if a.quiet {
		return
	}
	every := a.sc.Talk.Every
	a.schedule(simEvent{at: a.now.Add(between(a.rng, every/2, 3*every/2)), host: a.host, kind: eventApp})
}

// talk sends a message, or joins or leaves a group.
func (a *app) talk() {
	if a.quiet {
		return
	}
	for n := range max(1, a.sc.Talk.Burst) {
		switch r := a.rng.IntN(10); {
		case n == 0 && r == 0:
			a.toggleGroup(groupNames[a.rng.IntN(len(groupNames))])
		case r <= 3:
			a.shout()
		case len(a.peers) > 0:
			a.whisper(a.peers[a.rng.IntN(len(a.peers))].id)
		}
	}
	a.later()
}

func (a *app) toggleGroup(group string) {
	_, in := slices.BinarySearch(a.own, group)
	var c node.Command = &node.JoinGroup{Group: group}
	if in {
		c = &node.LeaveGroup{Group: group}
	}
	if a.do(c) == nil {
		a.joined(group, !in)
	}
}

// joined records a change of our own groups.
func (a *app) joined(group string, in bool) {
	r := history.Record{Kind: history.Joined, Node: a.id, Life: a.life, Group: group}
	i, _ := slices.BinarySearch(a.own, group)
	if in {
		a.own = slices.Insert(a.own, i, group)
	} else {
		a.own = slices.Delete(a.own, i, i+1)
		r.Kind = history.Left
	}
	a.record(&r)
}

// whisper sends the next number to a peer.
func (a *app) whisper(to zre.ID) {
	m := history.Message{Life: a.life, N: a.sent + 1, Seq: a.toPeer[to] + 1, To: to}
	r := history.Record{Kind: history.Whispered, Node: a.id, Life: a.life, Peer: to, N: m.N, Seq: m.Seq}
	switch err := a.do(&node.WhisperTo{Peer: to, Content: a.content(&m)}); err {
	case nil:
		a.sent = m.N
		a.toPeer[to] = m.Seq
		a.report.Whispers++
	case node.ErrUnknownPeer:
		r.Kind = history.Refused
		r.N = 0
		r.Seq = 0
	default:
		a.report.Refused++
		return
	}
	a.record(&r)
}

// shout sends the next number to one of our groups.
func (a *app) shout() {
	group := a.own[a.rng.IntN(len(a.own))]
	m := history.Message{Life: a.life, N: a.sent + 1, Seq: a.toGroup[group] + 1, Group: group}
	if a.do(&node.ShoutTo{Group: group, Content: a.content(&m)}) != nil {
		a.report.Refused++
		return
	}
	a.sent = m.N
	a.toGroup[group] = m.Seq
	a.report.Shouts++
	a.record(&history.Record{Kind: history.Shouted, Node: a.id, Life: a.life, Group: group, N: m.N, Seq: m.Seq})
}

// content returns the frames of a message: its number, and sometimes something long.
func (a *app) content(m *history.Message) [][]byte {
	frames := [][]byte{m.Append(nil)}
	if size := a.sc.Talk.Size; size > 0 && a.rng.IntN(8) == 0 {
		frames = append(frames, make([]byte, a.rng.IntN(size)))
	}
	return frames
}

// queueFull reports whether the application's queue is full.
func (a *app) queueFull() bool { return !a.reading && a.unread >= a.spec.Unread }

// stopReading makes the application receive nothing until a time.
func (a *app) stopReading(until mono.Time) {
	a.reading = false
	a.unread = 0
	a.at(until, a.host, func() { a.startReading() })
}

func (a *app) startReading() {
	if a.reading {
		return
	}
	a.reading = true
	for _, c := range slices.Clone(a.conns) {
		if c.to == a.host && c.paused {
			c.resume()
		}
	}
}

var eventKinds = [...]history.Kind{
	node.Enter: history.Enter, node.Evasive: history.Evasive, node.Silent: history.Silent, node.Exit: history.Exit,
	node.Join: history.Join, node.Leave: history.Leave, node.Whisper: history.Whisper, node.Shout: history.Shout,
	node.Leader: history.Leader,
}

// event records an event of the node, and answers it.
func (a *app) event(ev *node.Event) {
	if ev.Kind == node.Stop {
		return
	}
	r := history.Record{
		Kind: eventKinds[ev.Kind], Node: a.id, Life: a.life, Peer: ev.Peer, Group: ev.Group, Reason: ev.Reason, Lost: ev.Lost,
	}
	i, there := slices.BinarySearchFunc(a.peers, ev.Peer, byKnown)
	switch ev.Kind {
	case node.Enter:
		r.Name = ev.Name
		if !there {
			a.peers = slices.Insert(a.peers, i, &known{id: ev.Peer, name: ev.Name})
		}
		a.entered(ev.Peer)
	case node.Exit:
		if there {
			a.peers = slices.Delete(a.peers, i, i+1)
		}
		a.exited(ev)
	case node.Whisper, node.Shout:
		a.heard(ev, &r)
	default:
		if there {
			a.peers[i].fold(ev)
		}
	}
	a.record(&r)
}

func (k *known) fold(ev *node.Event) {
	i, in := slices.BinarySearch(k.groups, ev.Group)
	switch {
	case ev.Kind == node.Join && !in:
		k.groups = slices.Insert(k.groups, i, ev.Group)
	case ev.Kind == node.Leave && in:
		k.groups = slices.Delete(k.groups, i, i+1)
	case ev.Kind == node.Evasive:
		k.state = node.StateEvasive
	case ev.Kind == node.Silent:
		k.state = node.StateSilent
	}
}

// heard records a received message, and answers some of them.
func (a *app) heard(ev *node.Event, r *history.Record) {
	if len(ev.Frames) > 0 {
		r.Heard(ev.Frames[0])
	} else {
		r.Reason = "it has no content"
	}
	a.report.Heard++
	if !a.reading {
		a.unread++
	}
	if a.quiet || !a.sc.Talk.Answers {
		return
	}
	peer, draw := ev.Peer, a.rng.IntN(6)
	switch {
	case ev.Kind == node.Whisper && draw < 3, ev.Kind == node.Shout && draw < 2:
		a.runSoon(func() { a.whisper(peer) })
	case ev.Kind == node.Shout && draw < 4 && len(a.peers) < 4: // answers in a larger group would multiply without end
		a.runSoon(a.shout)
	}
}

// runSoon acts after the current event, unless too much is waiting already.
func (a *app) runSoon(do func()) {
	a.at(a.now.Add(between(a.rng, time.Millisecond, 40*time.Millisecond)), a.host, func() {
		if !a.quiet {
			do()
		}
	})
}

// entered greets a peer, and measures how long it took to connect.
func (a *app) entered(id zre.ID) {
	if !a.quiet {
		a.runSoon(func() {
			if _, there := slices.BinarySearchFunc(a.peers, id, byKnown); there {
				a.whisper(id)
			}
		})
	}
	for _, o := range a.hosts {
		if o.id == id && o.alive && a.met[id] != o.life {
			a.met[id] = o.life
			a.report.Discovery.add(a.now.Sub(max(a.upAt, o.upAt)))
		}
	}
}

// exited measures how long it took to notice the end of a peer.
func (a *app) exited(ev *node.Event) {
	a.report.Exits[reasonOf(ev.Reason)]++
	a.report.Lost += ev.Lost
	if end, dead := a.World.ended[ev.Peer]; dead {
		a.report.detected(end.how, a.now.Sub(end.at))
	}
}
