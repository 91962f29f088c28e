package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// world simulates members of one map, in a network with partitions.
type world struct {
	t       *testing.T
	rng     *rand.Rand
	now     int64
	members []*member
	sane    bool // the clocks are right, so Overruled must be exact
	// The writes that each write has overwritten, directly or indirectly.
	built map[Stamp]map[Stamp]bool
	told  int
}

type member struct {
	*Map
	n     int
	clock int64 // difference from the true time
	side  int   // members with the same number can reach each other
	seen  map[string]*Entry
	queue []shouted // messages that are in flight to this member
}

type shouted struct {
	from *member
	data []byte
}

func (m *member) wall(w *world) int64 { return w.now + m.clock }

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{t: t, rng: rand.New(rand.NewPCG(seed, 1)), now: 1_800_000_000_000, built: map[Stamp]map[Stamp]bool{}}
	w.sane = seed%3 > 0
	for n := range 2 + w.rng.IntN(5) {
		m := &member{n: n, seen: map[string]*Entry{}}
		m.Map = NewMap(zre.ID{byte(n + 1)}, Limits{})
		if m.clock = w.rng.Int64N(2000); !w.sane {
			m.clock = w.rng.Int64N(10*24*3600_000) - 5*24*3600_000
		}
		w.members = append(w.members, m)
	}
	for _, a := range w.members {
		w.met(a)
	}
	return w
}

// met makes a member and the others on its side exchange their content.
func (w *world) met(a *member) {
	for _, b := range w.members {
		if b != a && b.side == a.side {
			w.sync(a, b)
			w.sync(b, a)
		}
	}
}

// sync copies b's missing entries to member a, and reports a's clock to b.
func (w *world) sync(a, b *member) {
	b.Clock(b.wall(w), a.id, a.wall(w))
	entries, _, err := b.ListDiffering(a.Digests(), neverPause)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, e := range entries {
		w.take(a, b, e.Message())
	}
	w.settle(b)
}

func (w *world) take(m, from *member, data []byte) {
	if err := m.Receive(m.wall(w), from.id, data); err != nil && w.sane {
		w.t.Fatalf("%q is refused: %v", data, err)
	}
	w.settle(m)
}

// settle checks the changes that a member reports, and sends its messages.
func (w *world) settle(m *member) {
	for _, c := range m.Changes() {
		if m.seen[c.Key] != c.Old {
			w.t.Fatalf("member %d: a change of %s has the old value %v, but the last one had the new value %v", m.n, c.Key, c.Old, m.seen[c.Key])
		}
		if m.seen[c.Key] = c.New; c.New == nil {
			delete(m.seen, c.Key)
		}
		if c.Overruled {
			w.told++
		}
	}
	for _, e := range m.Shouts() {
		w.built[e.Stamp] = map[Stamp]bool{}
		for _, b := range w.members {
			if b != m && b.side == m.side {
				b.queue = append(b.queue, shouted{m, e.Message()})
			}
		}
	}
}

// write writes a key, and records which writes it has overwritten.
func (w *world) write(m *member) {
	key := fmt.Sprintf("k%d", w.rng.IntN(4))
	var before *Entry
	if it := m.items[key]; it != nil {
		before = it.shared
	}
	var err error
	switch w.rng.IntN(6) {
	case 0:
		err = m.Delete(m.wall(w), key)
	case 1:
		err = m.Set(m.wall(w), key, fmt.Append(nil, m.n, w.now), time.Duration(1+w.rng.IntN(5000))*time.Millisecond, false)
	case 2:
		err = m.Set(m.wall(w), "bound-"+key, []byte("here"), 0, true)
	default:
		err = m.Set(m.wall(w), key, fmt.Append(nil, m.n, w.now), 0, false)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	w.settle(m)
	it := m.items[key]
	if it == nil || it.shared == before {
		return
	}
	if before != nil && it.shared.Stamp.Compare(before.Stamp) <= 0 {
		w.t.Fatalf("member %d had seen %v, and writes %v", m.n, before.Stamp, it.shared.Stamp)
	}
	if before != nil {
		on := w.built[it.shared.Stamp]
		on[before.Stamp] = true
		for s := range w.built[before.Stamp] {
			on[s] = true
		}
	}
}

// deliver passes the next message to a member.
func (w *world) deliver(m *member) {
	if len(m.queue) == 0 {
		return
	}
	next := m.queue[0]
	m.queue = m.queue[1:]
	e, err := parse(next.data)
	if err != nil {
		w.t.Fatal(err)
	}
	var mine *Entry
	if it := m.items[e.Key]; it != nil && !e.Bound {
		mine = it.shared
	}
	told := w.told
	w.take(m, next.from, next.data)
	if !w.sane || mine == nil || mine.Stamp.Writer != m.id || mine.deleted || e.deleted || e.expiresAt > 0 || mine.expiresAt > 0 {
		return
	}
	blind := e.Stamp.Compare(mine.Stamp) > 0 && !w.built[e.Stamp][mine.Stamp] && string(mine.Value) != string(e.Value)
	if blind != (w.told > told) {
		w.t.Fatalf("member %d wrote %v, now there is %v: overruled is %v, and should be %v", m.n, mine.Stamp, e.Stamp, w.told > told, blind)
	}
}

// split moves a member to another side. Messages in flight are lost.
func (w *world) split(m *member) {
	m.side = w.rng.IntN(3)
	m.queue = nil
	for _, b := range w.members {
		if b != m && b.side != m.side {
			m.Exited(m.wall(w), b.id)
			b.Exited(b.wall(w), m.id)
			b.queue = slices.DeleteFunc(b.queue, func(s shouted) bool { return s.from == m })
			w.settle(b)
		}
	}
	w.settle(m)
	w.met(m)
}

func (w *world) run(steps int) {
	for range steps {
		w.now += w.rng.Int64N(300)
		m := w.members[w.rng.IntN(len(w.members))]
		m.Tick(m.wall(w))
		w.settle(m)
		switch r := w.rng.IntN(20); {
		case r == 0:
			w.split(m)
		case r < 8:
			w.write(m)
		default:
			w.deliver(m)
		}
	}
}

// heal ends the partition and delivers all messages.
func (w *world) heal() {
	for _, m := range w.members {
		m.side = 0
	}
	for range 6 {
		for _, m := range w.members {
			w.met(m)
			for _, m := range w.members {
				for len(m.queue) > 0 {
					w.deliver(m)
				}
			}
		}
	}
	w.now += 10 * 24 * 3600_000
	for _, m := range w.members {
		m.Tick(m.wall(w))
		w.settle(m)
	}
}

// content returns everything that a member can read.
func (m *member) content() string {
	var b []byte
	for _, key := range m.Keys("") {
		b = fmt.Appendf(b, "%s=%s by %v\n", key, m.Get(key).Value, m.Get(key).Stamp)
	}
	return string(b)
}

// TestMembersAgree simulates random worlds. In the end, connected members must have the same
// content. A write must win over all writes that its writer had seen, reported changes must
// match the content, and a writer must learn if another member has overruled it without knowing
// its write.
func TestMembersAgree(t *testing.T) {
	worlds := long.Pick(60, uint64(600))
	told := 0
	for seed := range worlds {
		w := newWorld(t, seed)
		w.run(300)
		w.heal()
		told += w.told
		for _, m := range w.members {
			if got, want := m.content(), w.members[0].content(); got != want {
				t.Fatalf("seed %d: member %d has\n%s\nand member 0\n%s", seed, m.n, got, want)
			}
			for key, e := range m.seen {
				if m.Get(key) != e {
					t.Fatalf("seed %d: member %d reported %v for %s but returns %v", seed, m.n, e, key, m.Get(key))
				}
			}
			if len(m.seen) != len(m.Keys("")) {
				t.Fatalf("seed %d: member %d reported %d keys but has %d", seed, m.n, len(m.seen), len(m.Keys("")))
			}
		}
	}
	if told == 0 {
		t.Error("no write was overruled in any world")
	}
}
