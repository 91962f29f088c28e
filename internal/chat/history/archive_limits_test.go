package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNoFloodEvictsWhatOthersWroteEarlier(t *testing.T) {
	t.Parallel()
	for name, sign := range map[string]func(r *model.Record, i int){
		"many keys": func(r *model.Record, i int) { r.Sign(keyOf(fmt.Sprint(i))) },
		"the victim's key": func(r *model.Record, _ int) {
			r.Sign(keyOf("bob"))
			r.Signature[0]++
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.setKeep(retention.Forever)
			f.archive.messages.limit = 100_000
			const kept = 8
			for range kept {
				f.advance(time.Second)
				f.say(firstRoom, "precious")
				r := f.roomRecord("precious")
				r.Sign(keyOf("bob"))
				f.receive(r, 0)
			}
			f.passMonth()
			for i := range 200 {
				r := f.roomRecord(fmt.Sprint(i, longText[:500]))
				sign(&r, i)
				f.receive(r, time.Duration(i%4/3)*1000*day) // some claim to be the oldest
			}
			f.passMonth()
			check.Equal(t, "kept", f.count(firstRoom, "precious"), 2*kept)
			check.Equal(t, "within the limit", f.archive.messages.used <= f.archive.messages.limit, true)
		})
	}
}

func TestGuestsDoNotEvictTheNotesOfTheHost(t *testing.T) {
	f := newFixture(t)
	f.archive.notes.limit = 100_000
	write := func(guest, text string, count int) {
		for range count {
			f.advance(time.Second)
			f.note(guest, text)
		}
	}
	write("", "precious", 80)
	for i := range 4 {
		guest := fmt.Sprintf("%032x", i)
		f.readers.Guests = append(f.readers.Guests, guest)
		write(guest, "flood", 80)
	}
	f.passMonth()
	check.Equal(t, "notes", f.count(model.Whispers, "precious"), 80)
	check.Equal(t, "within the limit", f.archive.notes.used <= f.archive.notes.limit, true)
}

func TestAChatThatStoresNothingReleasesEvictedNotes(t *testing.T) {
	f := newFixture(t)
	f.archive.notes.limit = 100_000
	for range 100 {
		f.note("", longText[:model.MaxText])
	}
	f.passMonth()
	held := 0
	for _, s := range f.archive.segments {
		held += len(s.entries)
		check.Equal(t, "an empty segment", len(s.entries) == 0, false)
	}
	check.Equal(t, "entries in memory", held, len(f.texts(model.Whispers)))
}

func TestANearlyFullRoomWarnsThoseWhoKeepMessages(t *testing.T) {
	f := newFixture(t)
	f.setKeep(retention.Forever)
	f.Room(firstRoom).bytes = MaxRoomBytes / 100 * warningPercent
	f.say(firstRoom, "one more")
	check.Equal(t, "warns", len(f.notices) == 1 && strings.Contains(f.notices[0], "more than 80% full"), true)
}

func TestEvictingOlderMessagesSparesNotes(t *testing.T) {
	f := newFixture(t)
	f.setKeep(retention.Forever)
	f.archive.messages.limit = 50_000
	const count = 7
	for range count {
		f.advance(time.Second)
		f.note("", longText[:9500])
		f.receive(f.roomRecord(longText[:9500]), 0)
	}
	f.passMonth()
	check.Equal(t, "notes", len(f.Archived(model.Whispers)), count)
	check.Equal(t, "older messages", len(f.Archived(firstRoom)), 4)
}

func TestAFullArchiveWarnsAndThenEvictsTheFlooder(t *testing.T) {
	f := newFixture(t)
	f.setKeep(retention.Forever)
	f.archive.messages.limit = 100_000
	f.say(firstRoom, "mine")
	flood := func(count int) {
		for range count {
			f.advance(time.Second)
			f.receive(f.roomRecord(longText[:9500]), 0)
		}
		f.cleanUp()
	}
	flood(7)
	check.Equal(t, "notices below 80%", f.takeNotices(), "")
	flood(5)
	check.Equal(t, "warns", strings.Contains(f.takeNotices(), "more than 80% full"), true)
	check.Equal(t, "messages", len(f.texts(firstRoom)), 13)
	f.passMonth()
	check.Equal(t, "reports", strings.Contains(f.takeNotices(), "are being deleted"), true)
	archived := f.Archived(firstRoom)
	check.Equal(t, "archived", len(archived), 10)
	check.Equal(t, "oldest", archived[0].Text, "mine")
}
