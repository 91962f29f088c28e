package history

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// largeCount is the number of the longest messages that one person's share holds, and a few more.
const largeCount = maxPersonBytes/model.MaxText + 10

func keyOf(name string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%32s", name))
}

// longEntry returns a message of the greatest size, signed unless key is nil.
func longEntry(name string, key ed25519.PrivateKey, order int) *Entry {
	r := model.Record{Room: firstRoom, From: model.Address{Node: zyre.ID{1}}, Name: name, Order: int64(order), Text: longText}
	r.Sign(key)
	return &Entry{ID: r.ID(), Record: r, SortKey: r.Order}
}

var longText = strings.Repeat("x", model.MaxText)

func (r *Room) add(e *Entry) {
	r.put(e)
	r.trim(e)
}

func TestAFloodEvictsOnlyItsOwnMessages(t *testing.T) {
	t.Parallel()
	ann := keyOf("ann")
	for name, flood := range map[string]func(i int) *Entry{
		"with a key":       func(i int) *Entry { return longEntry("ann", keyOf("flooder"), i) },
		"without a key":    func(i int) *Entry { return longEntry("ann", nil, i) },
		"under many names": func(i int) *Entry { return longEntry(fmt.Sprint("name", i), nil, i) },
		"with ann's key": func(i int) *Entry {
			e := longEntry("ann", nil, i)
			e.Signer = ann.Public().(ed25519.PublicKey)
			e.Signature = make([]byte, ed25519.SignatureSize)
			e.ID = e.Record.ID()
			return e
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "without a key" {
				long.Only(t)
			}
			t.Parallel()
			r := newRoom()
			early := []*Entry{longEntry("ann", ann, 0), longEntry("bob", nil, 0)}
			for _, e := range early {
				r.add(e)
			}
			count := largeCount
			if name == "under many names" {
				count = MaxRoomBytes/model.MaxText + 10
			}
			for i := range count {
				r.add(flood(i + 1))
			}
			if r.byID[early[0].ID] == nil || r.byID[early[1].ID] == nil || len(r.entries) >= count || r.isOverfull() {
				t.Errorf("%d of %d are left, of the early ones %v", len(r.entries), count, r.firstFrom(1))
			}
		})
	}
}

func TestAQuotaKeepsTheNewestInAnyOrderOfArrival(t *testing.T) {
	t.Parallel()
	up := newRoom()
	down := newRoom()
	short := func(order int) *Entry {
		r := model.Record{Room: firstRoom, Name: "bot", Order: int64(order)}
		return &Entry{ID: r.ID(), Record: r, SortKey: r.Order}
	}
	const count = PerPerson + 5
	for i := range count {
		up.add(short(i))
		down.add(short(count - 1 - i))
	}
	if len(up.entries) != PerPerson || up.entries[0].Order != 5 || up.Days()[0] != down.Days()[0] {
		t.Errorf("%d from %d, and %d from %d", len(up.entries), up.entries[0].Order, len(down.entries), down.entries[0].Order)
	}
}

func TestAForgedOrderExpiresNoMessages(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	r := newRoom()
	e := longEntry("ann", nil, 1)
	e.LocalTime = now.UnixMilli()
	r.add(e)
	far := longEntry("bob", nil, 0)
	far.SortKey = model.MaxOrder
	r.add(far)
	h := New(func() time.Time { return now }, nil)
	h.rooms[e.Room] = r
	fateAfter := func(d time.Duration) retention.Fate {
		p := retention.Policy{Keep: retention.Window, Now: now.Add(d)}
		return p.Fate(h.Item(e, p, Readers{Rooms: []string{e.Room}}))
	}
	if fateAfter(retention.Window) != retention.Stay || fateAfter(retention.Window+time.Second) != retention.Erase || r.NextOrder(now) != model.MaxOrder {
		t.Error("the order has changed the life of a message, or is out of range")
	}
}

func TestADroppedEntryIsNotDroppedAgainForItsSignature(t *testing.T) {
	ann := keyOf("ann")
	r := newRoom()
	forged := longEntry("ann", ann, 0)
	forged.Signature = make([]byte, ed25519.SignatureSize)
	r.add(forged)
	last := longEntry("ann", ann, 1)
	r.add(last)
	r.drop(forged) // as when it expires

	r.bytes += MaxRoomBytes // makes trim verify signatures
	if dropped := r.trim(last); len(dropped) != 1 || dropped[0] != last {
		t.Errorf("dropped %d entries, want only the remaining one", len(dropped))
	}
}

func TestMessagesAreLimitedByCount(t *testing.T) {
	t.Parallel()
	r := newRoom()
	add := func(name string, order int) (dropped []*Entry) {
		e := &Entry{Name: name, Order: int64(order), SortKey: int64(order)}
		e.ID = e.Record.ID()
		r.put(e)
		return r.trim(e)
	}
	for i := range 50_000 {
		if len(add(fmt.Sprint("person ", i/10_000), i)) > 0 {
			t.Fatalf("message %d exceeds a limit", i)
		}
	}
	if dropped := add("newcomer", 50_000); len(dropped) != 1 || dropped[0].Name != "newcomer" {
		t.Errorf("a full room drops %+v", dropped)
	}
	r.drop(r.entries[0])
	if dropped := add("person 1", 50_001); len(dropped) != 1 || dropped[0].Order != 10_000 {
		t.Errorf("a full quota drops %+v", dropped)
	}
}

func TestAttachmentsAreFoundUntilTheyAreDropped(t *testing.T) {
	f := newFixture(t)
	r := f.Room(firstRoom)
	file := model.File{Name: "a", SHA256: strings.Repeat("a", model.SumDigits)}
	first := &Entry{ID: model.Digest{1}, File: file}
	second := &Entry{ID: model.Digest{2}, File: file}
	r.put(second)
	r.put(&Entry{ID: model.Digest{3}})
	r.put(first)
	check.Equal(t, "entries", len(f.WithFile(file.SHA256)), 2)
	check.Equal(t, "the oldest is first", f.WithFile(file.SHA256)[0] == first, true)
	r.drop(first)
	r.drop(second)
	check.Equal(t, "indexed files", len(r.byFile), 0)
}

func TestAFullQuotaIsVerifiedInSteps(t *testing.T) {
	t.Parallel()
	r := newRoom()
	ann := keyOf("ann")
	genuine := longEntry("ann", ann, 0)
	q := func() *quota { return r.quotas[genuine.QuotaKey()] }
	forged := func(order int) *Entry {
		e := &Entry{Record: genuine.Record, ID: model.Digest{1, byte(order >> 8), byte(order)}, SortKey: int64(order)}
		e.Text = ""
		return e
	}
	r.add(genuine)
	for order := 1; order < PerPerson; order++ {
		r.add(forged(order))
	}
	check.Equal(t, "unverified in a full quota", len(q().unverified), PerPerson)
	r.add(longEntry("ann", ann, PerPerson))
	check.Equal(t, "verified for one message", PerPerson+1-len(q().unverified), 1+maxVerified)
	check.Equal(t, "forgeries have made room", r.byID[genuine.ID] == genuine, true)
}
