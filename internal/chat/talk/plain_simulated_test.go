//go:build long

package talk

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestOtherProgramsGetPlainTextOnce(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		_, received := addProgram(lan, "old")
		mia := ann.admit("Mia")
		long := strings.Repeat("x", 2*MaxText)
		ann.say("hello")
		ann.must(mia.Say(t.Context(), FirstRoom, "hi"))
		ann.whisper("old", "psst")
		for _, text := range []string{long, "caf\xe9"} {
			if raw, err := ann.current().SayRaw(t.Context(), FirstRoom, text); !raw || err != nil {
				t.Fatal(raw, err)
			}
		}
		time.Sleep(time.Minute)
		if got := received(); !slices.Equal(got, []string{"hello", "[guest Mia] hi", "psst", long, "caf\xe9"}) {
			t.Errorf("got %.40q", got)
		}
		bob.want(FirstRoom, "hello", "hi", long[:maxPlain]+"… (32000 bytes)", "caf\xe9")
	})
}

func TestAShoutFromAnotherSiteNamesItsAuthor(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bridge, _ := addProgram(lan, "bridge")
		bridge.Shout(t.Context(), FirstRoom, []byte("hi"), []byte("ZBR1 SHOUT -\nsite: berlin\nname: alice\n\n"))
		time.Sleep(time.Minute)
		ann.want(FirstRoom, "[alice@berlin] hi")
	})
}

func TestPlainTextIsInTheHistoryOnce(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		desks := []*desk{addDesk(t, lan, "ann"), addDesk(t, lan, "bob"), addDesk(t, lan, "carol")}
		old, _ := addProgram(lan, "old")
		var said []string
		shout := func(text string) {
			said = append(said, text)
			old.Shout(t.Context(), FirstRoom, []byte(text))
			time.Sleep(time.Second)
		}
		shout("ok")
		shout("ok")
		// Each laptop is closed once, including the one whose turn it is to record the text.
		for _, d := range desks {
			lan.Partition(d.Host)
			shout("ok")
			shout("while " + d.String() + " is away")
			time.Sleep(time.Minute)
			lan.Heal()
			time.Sleep(10 * time.Second)
		}
		for _, d := range append(desks, addDesk(t, lan, "dave")) {
			d.want(FirstRoom, said...)
			if shown := d.shown(Said, Recalled); !slices.Equal(shown, said) {
				t.Errorf("%s was shown %q", d, shown)
			}
		}
	})
}

func TestPlainTextThatArrivesAfterItsRecordIsShownOnce(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		slow, _ := addProgram(lan, "old")
		lan.SetLink(slow.Host, bob.Host, zyretest.Link{Delay: 4 * time.Second})
		for range 3 {
			slow.Shout(t.Context(), FirstRoom, []byte("ok"))
		}
		time.Sleep(time.Minute)
		ann.want(FirstRoom, "ok", "ok", "ok")
		bob.want(FirstRoom, "ok", "ok", "ok")
		if shown := bob.shown(Said, Recalled); len(shown) != 3 {
			t.Errorf("bob was shown %q", shown)
		}
	})
}
