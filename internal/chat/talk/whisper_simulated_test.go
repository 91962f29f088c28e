package talk

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func wantStates(t *testing.T, s *Seat, want ...State) {
	t.Helper()
	var got []State
	for _, m := range s.Messages(Whispers, -1) {
		got = append(got, m.State)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the whispers of %s are %q, want %q", s.Self(), got, want)
	}
}

func TestAWhisperWaitsAcrossRestarts(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		bob.PowerOff()
		ann.whisper("bob", "one") // ann does not know yet
		time.Sleep(time.Minute)
		ann.restart()
		ann.whisper("Bob", "two")
		wantStates(t, ann.seat(), Waiting, Waiting)
		check.Equal(t, "waiting whispers", ann.current().AwaitWhispers(t.Context()), 2)
		bob.restart()
		bob.want(Whispers, "one", "two")
		wantStates(t, ann.seat(), Delivered, Delivered)
		bob.restart()
		check.Equal(t, "unread whispers", bob.current().Host().Unread(Whispers), 2)
		bob.current().Host().MarkRead(Whispers, nil)
		bob.restart()
		check.Equal(t, "unread whispers", bob.current().Host().Unread(Whispers), 0)
	})
}

func TestWhispersOfAChatThatStoresNothing(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.stateless = true })
		bob := addDesk(t, lan, "bob")
		bob.Stop()
		for _, text := range []string{"one", "two", "three"} {
			ann.whisper("bob", text)
		}
		bob.restart()
		bob.want(Whispers, "one", "two", "three")

		lan.Partition(ann.Host)
		bob.whisper("ann", "arrives")
		time.Sleep(time.Minute)
		lan.Heal()
		time.Sleep(10 * time.Second)
		lan.Cut(bob.Host, ann.Host)
		bob.whisper("ann", "too late")
		ann.Stop()
		time.Sleep(time.Hour + time.Minute)
		wantStates(t, bob.seat(), "", "", "", Delivered, Failed)
		if _, err := bob.seat().Find("ann"); err == nil {
			t.Error("a whisper would wait for an ID that never returns")
		}
	})
}

func (d *desk) admit(name string) *Seat {
	d.t.Helper()
	s, err := d.current().Admit(model.HashOf([]string{name}).String(), name)
	d.must(err)
	time.Sleep(time.Second)
	return s
}

func TestGuestsSeeOnlyTheirOwnWhispers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		mia := ann.admit("Mia")
		tom := ann.admit("Tom")
		events, stop := tom.Watch()
		defer stop()
		bob.whisper("ann", "for the host")
		bob.whisper("Mia", "for Mia")
		whisperFrom(t, mia, "ann", "from Mia")
		whisperFrom(t, mia, "Tom", "for Tom")
		whisperFrom(t, tom, "bob", "from Tom")

		private := ann.want(Whispers, "for the host", "from Mia")[0]
		wantTexts(t, mia, Whispers, "for Mia", "from Mia", "for Tom")
		wantTexts(t, tom, Whispers, "for Tom", "from Tom")
		if from := bob.want(Whispers, "for the host", "for Mia", "from Tom")[2].From; from.String() != "Tom (guest of ann)" {
			t.Errorf("it is from %s", from)
		}
		if _, ok := tom.Message(private.ID); ok || len(search(tom, "host", 9)) > 0 || len(search(ann.seat(), "HOST ann", 9)) > 0 {
			t.Error("a whisper is found by the wrong seat or words")
		}
		for _, ev := range events.Take() {
			if ev.Message.ID != "" && ev.Message.Text != "for Tom" && ev.Message.Text != "from Tom" {
				t.Errorf("Tom gets %+v", ev)
			}
		}
		check.Equal(t, "shown to the host", ann.shown(Said, Changed), []string{"for the host", "from Mia"})
	})
}

func TestAHostHoldsWhispersForASleepingPhone(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		id := ann.admit("Mia").Self().Guest
		bob.whisper("mia", "wake up")
		wantStates(t, bob.seat(), Held)
		ann.restart()
		bob.Stop()
		mia, _ := ann.current().Guest(id)
		_, stop := mia.Watch()
		stop()
		wantTexts(t, mia, Whispers, "wake up")
		bob.restart()
		bob.whisper("mia", "too late")
		wantStates(t, bob.seat(), Delivered, Held)

		ann.current().Dismiss(id)
		time.Sleep(time.Second)
		wantStates(t, bob.seat(), Delivered, Failed)
		events, stop := mia.Watch()
		defer stop()
		isDismissal := func(ev Event) bool { return ev.Kind == Dismissed }
		if err := mia.Say(t.Context(), FirstRoom, "hello"); !errors.Is(err, ErrDismissed) || !slices.ContainsFunc(events.Take(), isDismissal) {
			t.Errorf("a dismissed guest gets %v", err)
		}
	})
}

func TestGuestCountIsLimited(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		for i := range MaxGuests {
			ann.admit(fmt.Sprint("guest ", i))
		}
		id := model.HashOf(nil).String()
		if _, err := ann.current().Admit(id, "one more"); err == nil {
			t.Error("one more is admitted")
		}
		ann.setSkew(2 * seatIdleTimeout)
		for name, isFree := range map[string]bool{"ANN": false, "guest 3": false, "x (guest of y)": false} {
			if _, err := ann.current().Admit(id, name); (err == nil) != isFree {
				t.Errorf("%s: %v", name, err)
			}
		}
		ann.admit("a day later")
		check.Equal(t, "guests", len(ann.seat().People()), MaxGuests)
	})
}

func TestOnlyTheAuthorCanAuthenticateAName(t *testing.T) {
	members := meshtest.NewRoster(t, "owner call reboot", "ann", "bob", "carol")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		add := func(name string) *desk {
			return addDesk(t, lan, name, func(d *desk) { d.cfg = members.Config(name) })
		}
		ann := add("ann")
		bob := add("bob")
		ann.say("hello")
		bob.whisper("ann", "no rule is needed")
		ann.want(Whispers, "no rule is needed")
		if err := ann.seat().Rename("queen"); err == nil {
			t.Error("a member has changed a proved name")
		}
		if _, err := bob.current().Admit(model.HashOf(nil).String(), "Carol"); err == nil {
			t.Error("a guest has the name of a member")
		}
		ann.Stop()
		carol := add("carol")
		for d, want := range map[*desk]string{bob: "✓ann", carol: "~ann"} {
			check.Equal(t, "the author at "+d.String(), d.want(FirstRoom, "hello")[0].From.String(), want)
		}
	})
}

func TestANewNamePersists(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		id := ann.current().Node().ID()
		ann.must(ann.seat().Rename(" Ann  Lee "))
		ann.must(ann.current().Join("TEA"))
		time.Sleep(time.Second)
		bob.wantNotice("ann is now called Ann Lee.")
		bob.whisper("ann lee", "hello")
		ann.cfg.Name = ""
		ann.restart()
		c := ann.current()
		if c.Node().Name() != "Ann Lee" || c.Node().ID() != id || !slices.Equal(c.Rooms(), []string{"TEA", FirstRoom}) {
			t.Errorf("%s %s in %q", c.Node().Name(), c.Node().ID(), c.Rooms())
		}
	})
}

func TestAScriptAwaitsItsWhispers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		for _, text := range []string{"\xff", "text"} {
			raw, err := ann.current().WhisperRaw(t.Context(), bob.seat().Self(), text)
			ann.must(err)
			check.Equal(t, "raw", raw, text != "text")
		}
		check.Equal(t, "undelivered", ann.current().AwaitWhispers(t.Context()), 0)
		wantStates(t, ann.seat(), Delivered)
		time.Sleep(time.Second)
		check.Equal(t, "received", len(bob.seat().Messages(Whispers, -1)), 2)
	})
}
