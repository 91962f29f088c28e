package eventqueue

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// mockPeers generates events of peers, in a legal order.
type mockPeers struct {
	rng    *rand.Rand
	groups map[zre.ID]map[string]bool // of those that have entered
}

func (m *mockPeers) next() Event {
	id := zre.ID{byte(m.rng.IntN(6))}
	groups, entered := m.groups[id]
	if !entered {
		m.groups[id] = map[string]bool{}
		return Event{Kind: node.Enter, Peer: id, Name: fmt.Sprint("run ", m.rng.IntN(1000))}
	}
	ev := Event{Peer: id, Group: fmt.Sprint("G", m.rng.IntN(4))}
	switch what := m.rng.IntN(20); {
	case what == 0:
		ev.Kind, ev.Frames = node.Whisper, [][]byte{[]byte("x")}
	case what < 4:
		ev.Kind, ev.Group = node.Exit, ""
		delete(m.groups, id)
	case what < 6:
		ev.Kind = []node.EventKind{node.Evasive, node.Silent}[what-4]
	case what == 6:
		ev.Kind = node.Leader
	case groups[ev.Group]:
		ev.Kind = node.Leave
		delete(groups, ev.Group)
	default:
		ev.Kind = node.Join
		groups[ev.Group] = true
	}
	return ev
}

// However late an application reads, the events are in a legal order and lead to the
// current state. No message is lost, and the number of other events is bounded.
func TestCanceledEventsAreNotMissed(t *testing.T) {
	for seed := range uint64(200) {
		m := mockPeers{rand.New(rand.NewPCG(seed, 1)), map[zre.ID]map[string]bool{}}
		q, v := New(1<<20, 1<<30), view{}
		said, heard := 0, 0
		receive := func(n int) {
			buf := make([]Event, n)
			for _, ev := range buf[:q.fill(buf)] {
				if wrong := v.fold(&ev); wrong != "" {
					t.Fatalf("seed %d: %s: %s", seed, wrong, &ev)
				}
				if ev.Kind == node.Whisper {
					heard++
				}
			}
		}
		for range 2000 {
			ev := m.next()
			if ev.Kind == node.Whisper {
				said++
			}
			q.Put([]Event{ev})
			if m.rng.IntN(50) == 0 {
				q.cancel()
				// For each peer: two for each message, EXIT and ENTER, groups, EVASIVE
				// and SILENT. And leaders.
				if notices, most := q.events-q.msgs, 2*q.msgs+6*(2+4+2)+4+ChunkSize; notices > most {
					t.Fatalf("seed %d: %d events besides messages are left, want %d at most", seed, notices, most)
				}
			}
			if m.rng.IntN(100) == 0 {
				receive(1 + m.rng.IntN(2*ChunkSize))
			}
		}
		q.cancel()
		for q.events > 0 {
			receive(100)
		}
		if said != heard || q.msgs != 0 || q.bytes != 0 {
			t.Errorf("seed %d: %d messages of %d arrived; counted as left are %d with %d bytes", seed, heard, said, q.msgs, q.bytes)
		}
		if len(v) != len(m.groups) {
			t.Errorf("seed %d: %d peers are left, want %d", seed, len(v), len(m.groups))
		}
		for id, groups := range m.groups {
			if v[id] == nil || len(v[id].groups) != len(groups) || slices.ContainsFunc(v[id].groups, func(g string) bool { return !groups[g] }) {
				t.Errorf("seed %d: a peer is %+v, want in %v", seed, v[id], groups)
			}
		}
	}
}

// Unread events use bounded memory, however often peers come, go and change groups.
func TestUnreadEventsAreBounded(t *testing.T) {
	q := New(1<<20, 1<<30)
	q.Put([]Event{{Kind: node.Enter, Peer: zre.ID{1}}})
	for i := range 1_000_000 {
		if i%2 == 0 {
			q.Put([]Event{{Kind: node.Join, Peer: zre.ID{1}, Group: "G"}, {Kind: node.Leave, Peer: zre.ID{1}, Group: "G"}})
		} else {
			q.Put([]Event{{Kind: node.Enter, Peer: zre.ID{2}}, {Kind: node.Exit, Peer: zre.ID{2}}})
		}
	}
	held := 0
	for k := q.head; k != nil; k = k.next {
		held += len(k.events)
	}
	if most := MaxNotices + 2*ChunkSize; held > most {
		t.Errorf("there is memory for %d events, want %d at most", held, most)
	}
}

// view is what an application knows of the peers from events alone.
type view map[zre.ID]*seen

type seen struct {
	name   string
	groups []string // sorted
}

// fold applies an event, and returns what is wrong with it.
func (v view) fold(ev *Event) string {
	p := v[ev.Peer]
	switch {
	case ev.Kind == node.Stop:
	case ev.Kind == node.Enter && p != nil:
		return "ENTER of a peer that had entered"
	case ev.Kind == node.Enter:
		v[ev.Peer] = &seen{name: ev.Name}
	case p == nil:
		return "event of a peer that has not entered"
	case ev.Kind == node.Exit:
		delete(v, ev.Peer)
	case ev.Kind == node.Join:
		i, there := slices.BinarySearch(p.groups, ev.Group)
		if there {
			return "JOIN of a member"
		}
		p.groups = slices.Insert(p.groups, i, ev.Group)
	case ev.Kind == node.Leave:
		i, there := slices.BinarySearch(p.groups, ev.Group)
		if !there {
			return "LEAVE of one who is no member"
		}
		p.groups = slices.Delete(p.groups, i, i+1)
	}
	return ""
}
