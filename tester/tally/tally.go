// Package tally is part of tester: it computes the statistics of a history. These are the messages
// sent and received, the latency of discovery and failure detection, and the state of the mesh in
// each second.
package tally

import (
	"maps"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// Figures contains the statistics of a history.
type Figures struct {
	Starts  int `json:"starts"`
	Stops   int `json:"stops"`   // graceful stops
	Crashes int `json:"crashes"` // all other terminations

	Enters  int            `json:"enters"`
	Exits   int            `json:"exits"`
	Reasons map[string]int `json:"reasons"` // exits by reason
	Evasive int            `json:"evasive"`
	Silent  int            `json:"silent"`

	Whispers  int `json:"whispers"`  // sent
	Shouts    int `json:"shouts"`    // sent
	Delivered int `json:"delivered"` // received, one for each member of a shout
	Lost      int `json:"lost"`      // as EXIT reported
	Refused   int `json:"refused"`   // whispers to peers that had left
	Changes   int `json:"changes"`   // groups joined and left

	Discovery Times `json:"discovery"` // from the start of the later node to ENTER
	Parting   Times `json:"parting"`   // from the start of a graceful stop to EXIT
	Detection Times `json:"detection"` // from any other termination to EXIT
}

// Sent returns the number of sent messages.
func (f *Figures) Sent() int { return f.Whispers + f.Shouts }

// Second contains the counts for one second, and the state at its end.
type Second struct {
	Nodes     int `json:"nodes"`     // running nodes
	Peers     int `json:"peers"`     // pairs of nodes of which the first sees the second
	Sent      int `json:"sent"`      // messages
	Delivered int `json:"delivered"` // messages
	Lost      int `json:"lost"`      // messages
}

// maxSeconds limits the list of seconds to a day.
const maxSeconds = 24 * 60 * 60

// Tally accumulates the statistics of a history. The zero value is ready to use. It is not safe for
// concurrent use. Its memory use depends on the number of nodes and pairs, and on at most one day
// of per-second data.
type Tally struct {
	figures       Figures
	seconds       []Second
	nodes         map[zre.ID]*node
	up            int
	pairs         int
	discovery     samples
	gracefulExits samples
	detection     samples
}

// node has what is known of one ID.
type node struct {
	up      bool
	life    uint32
	since   time.Duration     // start of the current run
	entered map[zre.ID]uint32 // visible peers, and their runs
	met     map[zre.ID]uint32 // the last run of each peer that it has seen

	asleep bool
	woke   time.Duration // when it last woke up

	// These concern the last run that ended, or has begun to end.
	ended    uint32
	until    time.Duration
	graceful bool
}

// Figures returns the counts so far.
func (t *Tally) Figures() Figures {
	f := t.figures
	f.Reasons = map[string]int{}
	maps.Copy(f.Reasons, t.figures.Reasons)
	f.Discovery = t.discovery.times()
	f.Parting = t.gracefulExits.times()
	f.Detection = t.detection.times()
	return f
}

// Seconds returns all seconds since the start of the history.
func (t *Tally) Seconds() []Second { return append([]Second(nil), t.seconds...) }

// Moment is the state at one time.
type Moment struct {
	Nodes     int // running nodes
	Pairs     int // pairs of nodes of which the first sees the second
	Sent      int // messages so far
	Delivered int // messages so far
}

// Moment returns the current state.
func (t *Tally) Moment() Moment {
	return Moment{Nodes: t.up, Pairs: t.pairs, Sent: t.figures.Sent(), Delivered: t.figures.Delivered}
}

func (t *Tally) node(id zre.ID) *node {
	n := t.nodes[id]
	if n == nil {
		if t.nodes == nil {
			t.nodes = map[zre.ID]*node{}
			t.figures.Reasons = map[string]int{}
		}
		n = &node{}
		t.nodes[id] = n
	}
	return n
}

// Take counts the next record. It does not retain r.
func (t *Tally) Take(r *history.Record) {
	s := t.second(r.At)
	f := &t.figures
	switch r.Kind {
	case history.Up:
		t.start(r)
	case history.Closed, history.Crashed:
		t.end(r)
	case history.Joined, history.Left:
		f.Changes++
	case history.Whispered:
		f.Whispers++
		s.Sent++
	case history.Shouted:
		f.Shouts++
		s.Sent++
	case history.Refused:
		f.Refused++
	case history.Whisper, history.Shout:
		f.Delivered++
		s.Delivered++
	case history.Evasive:
		f.Evasive++
	case history.Silent:
		f.Silent++
	case history.Enter:
		t.enter(r)
	case history.Exit:
		s.Lost += r.Lost
		t.exit(r)
	}
	s.Nodes = t.up
	s.Peers = t.pairs
}

// second returns the entry for a time. Skipped seconds repeat the state of the one
// before.
func (t *Tally) second(at time.Duration) *Second {
	i := min(int(max(at, 0)/time.Second), maxSeconds-1)
	for len(t.seconds) <= i {
		t.seconds = append(t.seconds, Second{Nodes: t.up, Peers: t.pairs})
	}
	return &t.seconds[i]
}

func (t *Tally) start(r *history.Record) {
	t.figures.Starts++
	n := t.node(r.Node)
	if !n.up {
		t.up++
	}
	n.up = true
	n.life = r.Life
	n.since = r.At
	n.entered = map[zre.ID]uint32{}
	n.met = map[zre.ID]uint32{}
}

// Closing records that a node has started a graceful shutdown.
func (t *Tally) Closing(r *history.Record) {
	n := t.node(r.Node)
	n.ended = r.Life
	n.until = r.At
	n.graceful = true
}

// Sleeps records that a node was suspended. Latencies that span a suspension are not measured.
func (t *Tally) Sleeps(id zre.ID) { t.node(id).asleep = true }

// Wakes records that a suspended node has resumed.
func (t *Tally) Wakes(id zre.ID, at time.Duration) {
	n := t.node(id)
	n.asleep = false
	n.woke = at
}

// awakeSince reports whether a node has been awake since a time.
func (n *node) awakeSince(at time.Duration) bool { return !n.asleep && n.woke <= at }

func (t *Tally) end(r *history.Record) {
	n := t.node(r.Node)
	if !n.up {
		return
	}
	if r.Kind == history.Closed {
		t.figures.Stops++
	} else {
		t.figures.Crashes++
		n.ended = r.Life
		n.until = r.At
		n.graceful = false
	}
	n.up = false
	t.up--
	t.pairs -= len(n.entered)
	n.entered = nil
	n.met = nil
}

func (t *Tally) enter(r *history.Record) {
	t.figures.Enters++
	n, peer := t.node(r.Node), t.node(r.Peer)
	if _, there := n.entered[r.Peer]; !n.up || there {
		return
	}
	n.entered[r.Peer] = peer.life
	t.pairs++
	began := max(n.since, peer.since)
	if peer.up && n.met[r.Peer] != peer.life {
		n.met[r.Peer] = peer.life
		if n.awakeSince(began) && peer.awakeSince(began) {
			t.discovery.add(r.At - began)
		}
	}
}

func (t *Tally) exit(r *history.Record) {
	t.figures.Exits++
	t.figures.Lost += r.Lost
	n, peer := t.node(r.Node), t.node(r.Peer)
	t.figures.Reasons[r.Reason]++
	life, there := n.entered[r.Peer]
	if !n.up || !there {
		return
	}
	delete(n.entered, r.Peer)
	t.pairs--
	switch {
	case life != peer.ended: // it still runs: the session ended for another reason
	case !n.awakeSince(peer.until):
	case peer.graceful:
		t.gracefulExits.add(r.At - peer.until)
	default:
		t.detection.add(r.At - peer.until)
	}
}
