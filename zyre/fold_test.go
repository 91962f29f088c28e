package zyre

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
)

// view is what an application knows of the peers from events alone.
type view map[ID]*seen

type seen struct {
	name   string
	groups []string // sorted
}

// fold applies an event, and returns what is wrong with it.
func (v view) fold(ev *Event) string {
	p := v[ev.Peer]
	switch {
	case ev.Kind == Stop:
	case ev.Kind == Enter && p != nil:
		return "ENTER of a peer that had entered"
	case ev.Kind == Enter:
		v[ev.Peer] = &seen{name: ev.Name}
	case p == nil:
		return "event of a peer that has not entered"
	case ev.Kind == Exit:
		delete(v, ev.Peer)
	case ev.Kind == Join:
		i, there := slices.BinarySearch(p.groups, ev.Group)
		if there {
			return "JOIN of a member"
		}
		p.groups = slices.Insert(p.groups, i, ev.Group)
	case ev.Kind == Leave:
		i, there := slices.BinarySearch(p.groups, ev.Group)
		if !there {
			return "LEAVE of one who is no member"
		}
		p.groups = slices.Delete(p.groups, i, i+1)
	}
	return ""
}

// differs returns how the node's own view differs.
func (v view) differs(n *Node) string {
	peers := n.Peers()
	if len(peers) != len(v) {
		return fmt.Sprintf("%d peers, events tell of %d", len(peers), len(v))
	}
	for _, p := range peers {
		if s := v[p.ID]; s == nil || s.name != p.Name || !slices.Equal(s.groups, p.Groups) {
			return fmt.Sprintf("%s in %v, events tell %+v", p.Name, p.Groups, s)
		}
	}
	return ""
}

// Replaying the events gives the same state that the getters return.
func TestSnapshotEqualsFoldOfEvents(t *testing.T) {
	seed := rand.Uint64()
	defer func() {
		if t.Failed() {
			t.Logf("seed %d", seed)
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		r := rand.New(rand.NewPCG(seed, 0))
		l := newLAN()
		watcher := l.start(t, Config{Name: "watcher"})
		v := view{}
		nodes := map[string]*Node{}
		names := []string{"a", "b", "c", "d", "e"}
		for step := range 300 {
			name := names[r.IntN(len(names))]
			n := nodes[name]
			group := fmt.Sprint("G", r.IntN(4))
			switch act := r.IntN(10); {
			case n == nil:
				nodes[name] = l.start(t, Config{Name: name, Groups: []string{group}})
			case act == 0:
				send(t, n.Close(t.Context()))
				delete(nodes, name)
			case act == 1:
				l.unplug()
			case act < 6:
				send(t, n.Join(group))
			default:
				send(t, n.Leave(group))
			}
			if r.IntN(5) == 0 {
				<-time.After(time.Duration(r.IntN(500)) * time.Millisecond)
			}
			synctest.Wait()
			for watcher.Stats().Events > 0 {
				ev, err := watcher.Recv(t.Context())
				send(t, err)
				if wrong := v.fold(&ev); wrong != "" {
					t.Fatalf("step %d: %s: %s", step, wrong, &ev)
				}
			}
			if diff := v.differs(watcher); diff != "" {
				t.Fatalf("step %d: %s", step, diff)
			}
		}
		<-time.After(3 * time.Second)
		if got := len(watcher.Peers()); got != len(nodes) {
			t.Fatalf("%d peers in the end, %d nodes are there", got, len(nodes))
		}
	})
}

func TestNodeThatNeverReceivesTracksItsPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob"})
		awaitEvent(t, bob, Enter, alice)
		for range 2 * eventqueue.MaxNotices {
			send(t, bob.Join("G"))
			send(t, bob.Leave("G"))
		}
		send(t, bob.Join("H"))
		synctest.Wait()
		if events := alice.Stats().Events; events > eventqueue.MaxNotices {
			t.Errorf("%d events wait, want %d at most", events, eventqueue.MaxNotices)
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
