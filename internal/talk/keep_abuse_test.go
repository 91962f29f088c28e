package talk

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNoFloodEvictsWhatOthersWroteEarlier(t *testing.T) {
	t.Parallel()
	for name, sign := range map[string]func(r *record, i int){
		"many keys": func(r *record, i int) { r.Sign(signingKey(byte(10 + i))) },
		"the victim's key": func(r *record, _ int) {
			r.Sign(signingKey(1))
			r.Signature[0]++
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.SetKeep(Forever))
			f.archive.messages.limit = 100_000
			bob := f.enter(bobID, "bob", version)
			const kept = 8
			for range kept {
				f.advance(time.Second)
				f.must(f.host.Say(t.Context(), FirstRoom, "precious"))
				r := f.roomRecord("precious")
				r.Sign(signingKey(1))
				f.merge(bob, r, 0)
			}
			f.passMonth()
			for i := range 200 {
				r := f.roomRecord(fmt.Sprint(i, longText[:500]))
				sign(&r, i)
				f.merge(bob, r, time.Duration(i%4/3)*1000*day) // some claim to be the oldest
			}
			f.passMonth()
			check.Equal(t, "kept", len(f.host.Search("precious", 99)), 2*kept)
			check.Equal(t, "within the limit", f.archive.messages.used <= f.archive.messages.limit, true)
		})
	}
}

func TestGuestsDoNotEvictTheNotesOfTheHost(t *testing.T) {
	f := newFixture(t)
	f.archive.notes.limit = 100_000
	write := func(s *Seat, text string, count int) {
		for range count {
			f.advance(time.Second)
			f.must(s.Whisper(t.Context(), s.Self(), text))
		}
	}
	write(f.host, "precious", 80)
	for i := range 4 {
		guest := f.admit(fmt.Sprintf("%032x", i), fmt.Sprint("guest", i))
		guest.Watch()
		write(guest, "flood", 80)
	}
	f.passMonth()
	check.Equal(t, "notes", len(f.host.Search("precious", 99)), 80)
	check.Equal(t, "within the limit", f.archive.notes.used <= f.archive.notes.limit, true)
}

func TestAChatThatStoresNothingReleasesEvictedNotes(t *testing.T) {
	f := newFixture(t)
	f.archive.notes.limit = 100_000
	for range 100 {
		f.must(f.host.Whisper(t.Context(), f.host.Self(), longText[:MaxText]))
	}
	f.passMonth()
	held := 0
	for _, s := range f.archive.segments {
		held += len(s.entries)
		check.Equal(t, "an empty segment", len(s.entries) == 0, false)
	}
	check.Equal(t, "entries in memory", held, len(f.host.Messages(Whispers, -1)))
}

func TestLimitsOnSpaceEvictNoKeptDownloads(t *testing.T) {
	for reason, limits := range map[string]Limits{"--reserve": {Reserve: 900}, "--max-inbox": {Inbox: 100}} {
		f := newFixture(t)
		f.limit(limits, 1000)
		f.must(f.SetKeep(Forever))
		f.enter(bobID, "bob", version)
		r := f.roomRecord("")
		r.File = File{Name: "kept", Size: 25, SHA256: miaID + tomID}
		f.receive(bobID, packet{Record: &r})
		f.must(os.MkdirAll(f.files.Path(""), 0o700))
		f.must(os.WriteFile(f.files.Path(r.File.SHA256), make([]byte, 25), 0o600))
		f.wantLargest(f.admit(miaID, "Mia"), 75, ErrNoSpace, reason)
		check.Equal(t, "kept", f.files.Exists(r.File.SHA256), true)
	}
}

func TestAnArchivedMessageNoLongerWaitsToBeReceived(t *testing.T) {
	f := newFixture(t)
	f.must(f.SetKeep(Forever))
	f.must(f.host.Say(t.Context(), FirstRoom, "alone"))
	f.passMonth()
	m := f.Archived(FirstRoom)[0]
	check.Equal(t, "waits", m.Unreceived, false)
	check.Equal(t, "state", m.State, Failed)
}

func TestANearlyFullRoomWarnsThoseWhoKeepMessages(t *testing.T) {
	f := newFixture(t)
	f.must(f.SetKeep(Forever))
	f.room(FirstRoom).bytes = maxRoomBytes / 100 * warningPercent
	f.must(f.host.Say(t.Context(), FirstRoom, "one more"))
	notices := f.take(Notice)
	check.Equal(t, "warns", len(notices) == 1 && strings.Contains(notices[0].Text, "more than 80% full"), true)
}

func TestAReplyMissesAtMostOneMessageOfEachOtherMember(t *testing.T) {
	f := newFixture(t)
	e := f.newEntry(f.whisperRecord("reply"), 0)
	carol := Address{Node: carolID}
	e.With = []participant{{Address: e.From}, {Address: e.To}, {Address: carol}}
	claimed := []reference{{ID: digest{1}, From: e.To}, {ID: digest{2}, From: carol}, {ID: digest{3}, From: carol}}
	check.Equal(t, "missing", fmt.Sprint(f.unresolved(e, claimed)), fmt.Sprint(claimed[1:2]))
}
