package talk

import (
	"testing"
	"time"
)

// idle lets some days pass without a message.
func (f *fixture) idle(days int) {
	for range days {
		f.advance(day)
		f.cleanUp()
	}
}

func TestAGuestSeesOnly30DaysOfAnIdleRoom(t *testing.T) {
	for _, keep := range []time.Duration{DefaultKeep, 90 * day, Forever} {
		f := newFixture(t)
		f.must(f.SetKeep(keep))
		f.must(f.host.Say(t.Context(), FirstRoom, "old"))
		f.idle(2)
		f.must(f.host.Say(t.Context(), FirstRoom, "recent"))
		f.idle(29)
		mia := f.admit(miaID, "Mia")
		wantTexts(t, mia, FirstRoom, "recent")
		if _, isShown := mia.Message(f.want(FirstRoom, "old", "recent")[0].ID); isShown {
			t.Error("the guest gets the old message by its ID")
		}
	}
}

func TestAWrongClockHidesNoRecentMessageFromGuests(t *testing.T) {
	const year = 365 * day
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	receive := func(text string, authorsError, ownError time.Duration) {
		r := f.roomRecord(text)
		r.Time += authorsError.Milliseconds()
		f.advance(ownError)
		f.receive(bobID, packet{Record: &r})
		f.advance(time.Minute - ownError)
	}
	receive("the author is behind", -year, 0)
	receive("the author is ahead", year, 0)
	receive("the host was behind", 0, -year)
	all := []string{"the author is behind", "the author is ahead", "the host was behind"}
	wantTexts(t, f.admit(miaID, "Mia"), FirstRoom, all...)

	f.advance(year)
	wantTexts(t, f.guests[miaID], FirstRoom, all...)
	f.advance(-year)
	f.idle(31)
	wantTexts(t, f.admit(tomID, "Tom"), FirstRoom)
}
