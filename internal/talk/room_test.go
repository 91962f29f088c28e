package talk

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// largeCount is the number of the longest messages that one person's share holds, and a few more.
const largeCount = maxPersonBytes/MaxText + 10

func keyOf(name string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%32s", name))
}

// longEntry returns a message of the greatest size, signed unless key is nil.
func longEntry(name string, key ed25519.PrivateKey, order int) *entry {
	r := record{Room: FirstRoom, From: Address{Node: zyre.ID{1}}, Name: name, Order: int64(order), Text: longText}
	r.Sign(key)
	return &entry{ID: r.ID(), Record: r, SortKey: r.Order}
}

var longText = strings.Repeat("x", MaxText)

func (r *room) add(e *entry) {
	r.put(e)
	r.trim(e)
}

func TestAFloodEvictsOnlyItsOwnMessages(t *testing.T) {
	t.Parallel()
	ann := keyOf("ann")
	for name, flood := range map[string]func(i int) *entry{
		"with a key":       func(i int) *entry { return longEntry("ann", keyOf("flooder"), i) },
		"without a key":    func(i int) *entry { return longEntry("ann", nil, i) },
		"under many names": func(i int) *entry { return longEntry(fmt.Sprint("name", i), nil, i) },
		"with ann's key": func(i int) *entry {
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
			early := []*entry{longEntry("ann", ann, 0), longEntry("bob", nil, 0)}
			for _, e := range early {
				r.add(e)
			}
			count := largeCount
			if name == "under many names" {
				count = maxRoomBytes/MaxText + 10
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
	short := func(order int) *entry {
		r := record{Room: FirstRoom, Name: "bot", Order: int64(order)}
		return &entry{ID: r.ID(), Record: r, SortKey: r.Order}
	}
	const count = PerPerson + 5
	for i := range count {
		up.add(short(i))
		down.add(short(count - 1 - i))
	}
	if len(up.entries) != PerPerson || up.entries[0].Order != 5 || up.days()[0] != down.days()[0] {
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
	if r.hasExpired(e, now.Add(retention)) || !r.hasExpired(e, now.Add(retention+time.Second)) || r.nextOrder(now) != model.MaxOrder {
		t.Error("the order has changed the life of a message, or is out of range")
	}
}

// Whatever a peer sends as history has the same ID after it was stored and passed on.
func FuzzHistory(f *testing.F) {
	e := longEntry("ann", keyOf("ann"), 1)
	e.Text = "hello\n"
	f.Add(append(model.Encode(agedRecord{e.Record, 5}), '\n'))
	f.Fuzz(func(t *testing.T, text []byte) {
		records, _ := decodeHistory(text, FirstRoom)
		for _, r := range records {
			c := newChat("", Options{})
			var l journalRecord
			if err := json.Unmarshal(model.Encode(journalRecord{Entry: c.newEntry(r.Record, 0)}), &l); err != nil || !c.replay(l) {
				t.Fatalf("%+v cannot be read again: %v", r, err)
			}
			if days := c.room(FirstRoom).days(); len(days) != 1 {
				t.Errorf("days: %v", days)
			}
		}
	})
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

	r.bytes += maxRoomBytes // makes trim verify signatures
	if dropped := r.trim(last); len(dropped) != 1 || dropped[0] != last {
		t.Errorf("dropped %d entries, want only the remaining one", len(dropped))
	}
}
