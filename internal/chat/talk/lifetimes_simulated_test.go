//go:build long

package talk

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// restartAfter restarts a chat whose clock has advanced.
func (d *desk) restartAfter(elapsed time.Duration) {
	d.Stop()
	d.setSkew(elapsed)
	d.SetClock(time.Now().Add(elapsed))
	d.restart()
}

func TestAWhispersDeletionOutlivesItsLetter(t *testing.T) {
	for _, wasGivenUp := range []bool{false, true} {
		t.Run(fmt.Sprint("stored as given up=", wasGivenUp), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				ann := addDesk(t, lan, "ann")
				bob := addDesk(t, lan, "bob", keepsForever)
				ann.whisper("bob", "secret")
				bob.Stop()
				ann.delete("secret")
				if c := ann.current(); wasGivenUp {
					c.mu.Lock()
					c.settle(c.room(Whispers).Entries()[0], Failed, "the letter has expired")
					c.mu.Unlock()
				}
				ann.restartAfter(40 * day)
				bob.restartAfter(40 * day)
				bob.want(Whispers)
			})
		})
	}
}

func TestAFailedWhisperIsKeptFromItsFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.opt.Keep = time.Hour })
		addDesk(t, lan, "bob")
		addDesk(t, lan, "carol").Stop()
		dan := addDesk(t, lan, "dan")
		dan.Stop()
		ann.whisper("dan", "alone")
		ann.whisperParty("bob and dan", "bob", "dan")
		ann.whisperParty("bob and carol", "bob", "carol")
		for week := range time.Duration(5) {
			ann.restartAfter((week + 1) * (maxPause - time.Hour))
		}
		ann.must(ann.current().SetKeep(time.Hour))
		wantStates(t, ann.seat(), Failed, Failed, Failed)
		ann.restartAfter(5 * maxPause)
		ann.want(Whispers)
	})
}

func TestADeliveryThatIsNeverConfirmedFails(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(mia.Whisper(t.Context(), mia.Self(), "her note keeps her seat"))
	f.must(f.host.Whisper(t.Context(), mia.Self(), "held"))
	f.passMonth()
	m := f.host.Messages(Whispers, -1)[0]
	check.Equal(t, "the message", fmt.Sprintf("%s, %s: %s", m.Text, m.State, m.Reason), "held, failed: not confirmed within 30 days")
}

func TestAGuestsNotesSurviveTheLossOfTheProfile(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 0)
	for _, id := range []string{miaID, tomID} {
		guest := check.Must(d.Admit(id, id[:3]))
		d.must(guest.Whisper(t.Context(), guest.Self(), "old note of "+id))
		d.live(6)
		d.must(guest.Whisper(t.Context(), guest.Self(), "new note of "+id))
	}
	d.Dismiss(tomID)
	d.stop()
	d.must(os.Remove(d.path(profileFile)))
	d.start(Options{})
	d.live(6)
	check.Equal(t, "a removed guest's notes on disk", d.isOnDisk("note of "+tomID), false)
	wantTexts(t, check.Must(d.Admit(miaID, "Mia")), Whispers, "old note of "+miaID, "new note of "+miaID)
}

func TestANewGuestTakesNoSeatThatHasNotes(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(mia.Whisper(t.Context(), mia.Self(), "note"))
	for i := range MaxGuests {
		f.advance(seatIdleTimeout)
		f.admit(fmt.Sprintf("%032x", i), fmt.Sprint("guest", i))
	}
	_, isSeated := f.Guest(miaID)
	check.Equal(t, "Mia is seated", isSeated, true)
}

func TestAKeepUnderASecondWorksWithAWarning(t *testing.T) {
	t.Parallel()
	d := newDiary(t, time.Second)
	d.say("brief")
	d.advance(time.Millisecond)
	d.restart(Options{Keep: 90})
	d.wantNotice("Check the unit")
	d.want(FirstRoom)
}
