package engine

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// TestRefusals sends invalid entries.
func TestRefusals(t *testing.T) {
	const now = 1_800_000_000_000
	m := NewMap(zre.ID{1}, Limits{Entries: 1, Value: 100})
	for _, clock := range []int64{now, now + 1000} {
		m.Clock(now, zre.ID{byte(clock)}, clock)
	}
	from := func(ahead time.Duration, key string, size int, bound bool) []byte {
		w := NewMap(zre.ID{2}, Limits{})
		if err := w.Set(now+ahead.Milliseconds(), key, make([]byte, size), 0, bound); err != nil {
			t.Fatal(err)
		}
		return w.Shouts()[0].Message()
	}
	for _, c := range []struct {
		peer byte
		data []byte
		want string // part of the error; "" if the entry is accepted
	}{
		{2, from(0, "a", 1, false), ""},
		{2, from(5*365*24*time.Hour, "b", 1, false), "43800h0m0s ahead of the clocks of most members"},
		{2, from(100*365*24*time.Hour, "b", 1, false), " 100 years ahead"},
		{2, []byte("ZKV1 SET b\nstamp: 4000000000000000-02000000000000000000000000000000\n\nv"), " 2174 years ahead"},
		{2, from(0, "large", 101, false), "101 bytes exceed this node's limit of 100"},
		{3, from(0, "bound", 1, true), "bound to a member other than its sender"},
		{2, from(0, "second", 1, false), ""},
		{2, from(0, "third", 1, false), "is full"},
		{2, []byte("ZKV1 GET a\nstamp: x\n\n"), "expected SET or DEL"},
		{2, []byte("ZKV1 SET a\n\nno stamp"), "expected a timestamp"},
	} {
		err := m.Receive(now, zre.ID{c.peer}, c.data)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: %v, want %q", c.data, err, c.want)
		}
	}
	if keys := m.Keys(""); strings.Join(keys, " ") != "a second" {
		t.Errorf("the map has %q", keys)
	}
}

// TestBoundEntriesComeAndGo writes more bound entries than a member may have, but deletes each.
// Deleted entries must not count forever.
func TestBoundEntriesComeAndGo(t *testing.T) {
	m := NewMap(zre.ID{1}, Limits{Bound: 10})
	for n := range int64(100) {
		key := string(rune('a'+n%26)) + string(rune('a'+n/26))
		if err := m.Set(1_800_000_000_000+n, key, nil, 0, true); err != nil {
			t.Fatalf("after %d: %v", n, err)
		}
		if err := m.Delete(1_800_000_000_000+n, key); err != nil {
			t.Fatal(err)
		}
	}
	if n := len(m.owners[m.id].entries); n > 10 {
		t.Errorf("%d deleted entries are held", n)
	}
}

func TestDeletedBoundEntriesTakeNoRoom(t *testing.T) {
	const now = 1_800_000_000_000
	m := NewMap(zre.ID{1}, Limits{Bound: 3})
	err := errors.Join(m.Set(now, "a", nil, 0, true), m.Delete(now, "a"))
	for _, key := range []string{"b", "c", "d"} {
		err = errors.Join(err, m.Set(now, key, nil, 0, true))
	}
	if full := m.Set(now, "e", nil, 0, true); err != nil || !errors.Is(full, ErrFull) {
		t.Errorf("three entries: %v; the fourth: %v", err, full)
	}
}

// A peer may send one write to a second member, or two writes to different members.
func TestMembersMakeDifferentStampsForOnePeer(t *testing.T) {
	const now = 1_800_000_000_000
	var stamps []Stamp
	for _, id := range []zre.ID{{1}, {2}} {
		m := NewMap(id, Limits{})
		if err := m.WriteFor(now, zre.ID{3}, []byte("ZKV1 SET key\n\nvalue")); err != nil {
			t.Fatal(err)
		}
		stamps = append(stamps, m.Get("key").Stamp)
	}
	if stamps[0] == stamps[1] || stamps[0].Writer != (zre.ID{3}) {
		t.Errorf("the stamps are %v", stamps)
	}
}

// Under a roster's rules, the clock of a member without permissions must not decide which write wins.
func TestAnUntrustedClockDoesNotDateAnEntry(t *testing.T) {
	const now, day = 1_800_000_000_000, 24 * 3600 * 1000
	departed := NewMap(zre.ID{9}, Limits{})
	m := NewMap(zre.ID{1}, Limits{})
	keeper, reader := zre.ID{2}, zre.ID{3}
	m.Clock(now, keeper, now)
	m.TrustClocks(now, []zre.ID{keeper})
	m.Clock(now, reader, now+day-1000)
	err := errors.Join(departed.Set(now+day, "a", []byte("old"), 0, false), m.Set(now, "a", []byte("new"), 0, false))
	err = errors.Join(err, m.Reconcile(now, keeper, departed.Get("a").Message(), 0))
	if got := string(m.Get("a").Value); err != nil || got != "new" {
		t.Errorf("the value is %q, with the error %v", got, err)
	}
}
