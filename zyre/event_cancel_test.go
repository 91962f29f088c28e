package zyre

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
)

// mockPeers generates events of peers, in a legal order.
type mockPeers struct {
	rng    *rand.Rand
	groups map[ID]map[string]bool // of those that have entered
}

func (m *mockPeers) next() Event {
	id := ID{byte(m.rng.IntN(6))}
	groups, entered := m.groups[id]
	if !entered {
		m.groups[id] = map[string]bool{}
		return Event{Kind: Enter, Peer: id, Name: fmt.Sprint("run ", m.rng.IntN(1000))}
	}
	ev := Event{Peer: id, Group: fmt.Sprint("G", m.rng.IntN(4))}
	switch what := m.rng.IntN(20); {
	case what == 0:
		ev.Kind, ev.Frames = Whisper, [][]byte{[]byte("x")}
	case what < 4:
		ev.Kind, ev.Group = Exit, ""
		delete(m.groups, id)
	case what < 6:
		ev.Kind = []EventKind{Evasive, Silent}[what-4]
	case what == 6:
		ev.Kind = Leader
	case groups[ev.Group]:
		ev.Kind = Leave
		delete(groups, ev.Group)
	default:
		ev.Kind = Join
		groups[ev.Group] = true
	}
	return ev
}

// However late an application reads, the events are in a legal order and lead to the
// current state. No message is lost, and the number of other events is bounded.
func TestCanceledEventsAreNotMissed(t *testing.T) {
	for seed := range uint64(200) {
		m := mockPeers{rand.New(rand.NewPCG(seed, 1)), map[ID]map[string]bool{}}
		q, v := newEventQueue(1<<20, 1<<30), view{}
		said, heard := 0, 0
		receive := func(n int) {
			buf := make([]Event, n)
			for _, ev := range buf[:q.fill(buf)] {
				if wrong := v.fold(&ev); wrong != "" {
					t.Fatalf("seed %d: %s: %s", seed, wrong, &ev)
				}
				if ev.Kind == Whisper {
					heard++
				}
			}
		}
		for range 2000 {
			ev := m.next()
			if ev.Kind == Whisper {
				said++
			}
			q.put([]Event{ev})
			if m.rng.IntN(50) == 0 {
				q.cancel()
				// For each peer: two for each message, EXIT and ENTER, groups, EVASIVE
				// and SILENT. And leaders.
				if notices, most := q.events-q.msgs, 2*q.msgs+6*(2+4+2)+4+chunkSize; notices > most {
					t.Fatalf("seed %d: %d events besides messages are left, want %d at most", seed, notices, most)
				}
			}
			if m.rng.IntN(100) == 0 {
				receive(1 + m.rng.IntN(2*chunkSize))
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
	q := newEventQueue(1<<20, 1<<30)
	q.put([]Event{{Kind: Enter, Peer: ID{1}}})
	for i := range 1_000_000 {
		if i%2 == 0 {
			q.put([]Event{{Kind: Join, Peer: ID{1}, Group: "G"}, {Kind: Leave, Peer: ID{1}, Group: "G"}})
		} else {
			q.put([]Event{{Kind: Enter, Peer: ID{2}}, {Kind: Exit, Peer: ID{2}}})
		}
	}
	held := 0
	for k := q.head; k != nil; k = k.next {
		held += len(k.events)
	}
	if most := maxNotices + 2*chunkSize; held > most {
		t.Errorf("there is memory for %d events, want %d at most", held, most)
	}
}

func TestNodeThatNeverReceivesTracksItsPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob"})
		awaitEvent(t, bob, Enter, alice)
		for range 2 * maxNotices {
			send(t, bob.Join("G"))
			send(t, bob.Leave("G"))
		}
		send(t, bob.Join("H"))
		synctest.Wait()
		if events := alice.Stats().Events; events > maxNotices {
			t.Errorf("%d events wait, want %d at most", events, maxNotices)
		}
		v := view{}
		for alice.Stats().Events > 0 {
			ev, err := alice.Recv(t.Context())
			send(t, err)
			if wrong := v.fold(&ev); wrong != "" {
				t.Fatalf("%s: %s", wrong, &ev)
			}
		}
		if diff := v.differs(alice); diff != "" {
			t.Error(diff)
		}
	})
}
