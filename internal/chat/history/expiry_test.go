package history

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// deletion adds a new deletion by an author's key, which claims to have an age.
func (f *fixture) deletion(author string, age time.Duration) *Entry {
	f.advance(time.Millisecond)
	r := f.roomRecord("")
	r.Order -= age.Microseconds()
	r.Deletes = model.HashOf(nil, f.clock.UnixMilli())
	r.Sign(keyOf(author))
	e := f.NewEntry(r, age)
	f.MatchDeletion(e)
	return f.add(e)
}

func TestNoFloodPushesOutAnotherAuthorsDeletions(t *testing.T) {
	for name, flooder := range map[string]func(i int) string{
		"one key":   func(int) string { return "eve" },
		"many keys": func(i int) string { return fmt.Sprint(i) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.maxOldDeletions = 100
			var bobs []*Entry
			for range f.maxOldDeletions / 16 {
				bobs = append(bobs, f.deletion("bob", 0))
			}
			f.passMonth()
			for i := range 2 * f.maxOldDeletions {
				f.deletion(flooder(i), time.Duration(i%2)*1000*day) // some claim to be the oldest
			}
			f.passMonth()
			for _, e := range bobs {
				check.Equal(t, "bob's deletion is stored", f.Holds(e), true)
			}
			check.Equal(t, "within the limit", f.count(firstRoom, "") <= f.maxOldDeletions, true)
		})
	}
}

func TestADeletionOutlastsItsAuthorsMessagesAndItsRoom(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	deletion := f.deletion("bob", 0)
	for range maxPersonBytes/model.MaxText + 1 {
		f.advance(time.Second)
		r := f.roomRecord(longText[:model.MaxText])
		r.Sign(keyOf("bob"))
		f.receive(r, 0)
	}
	check.Equal(t, "stored after a flood", f.Holds(deletion), true)
	f.readers.Rooms = nil
	f.advance(3650 * day)
	f.cleanUp()
	check.Equal(t, "stored years after leaving", f.Holds(deletion), true)
}

func TestTheFileOfAnEvictedMessageIsErased(t *testing.T) {
	f := newFixture(t)
	r := f.roomRecord("")
	r.File = model.File{Name: "flood", SHA256: "00"}
	file := f.receive(r, time.Hour)
	file.Unopened = true
	f.Room(firstRoom).bytes = MaxRoomBytes
	_, effects := f.Add(f.NewEntry(f.roomRecord("next"), 0))
	check.Equal(t, "dropped", len(effects.Dropped) == 1 && effects.Dropped[0] == file, true)
}
