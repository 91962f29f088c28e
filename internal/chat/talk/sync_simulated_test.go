package talk

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestALatecomerGetsTheHistory(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		ann.say("one", "two")
		bob := addDesk(t, lan, "bob")
		ann.whisper("bob", "secret")
		bob.say("three")
		ann.Stop()
		carol := addDesk(t, lan, "carol")
		got := carol.want(FirstRoom, "one", "two", "three")
		carol.want(Whispers)
		if !got[0].PassedOn || got[2].PassedOn || !got[0].Time.Equal(bob.seat().Messages(FirstRoom, -1)[0].Time) {
			t.Errorf("carol has %+v", got)
		}
		if shown := carol.shown(Said, Recalled); !slices.Equal(shown, texts(got)) {
			t.Errorf("carol was shown %q", shown)
		}
	})
}

func TestHistoriesMergeAfterAPartition(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		bob.setSkew(-30 * 365 * 24 * time.Hour)
		ann.say("1")
		bob.say("2")
		lan.Partition(ann.Host)
		time.Sleep(40 * time.Second)
		ann.say("3")
		bob.say("4")
		ann.say("5")
		lan.Heal()
		time.Sleep(10 * time.Second)
		bob.want(FirstRoom, "1", "2", "3", "4", "5")
		for _, m := range ann.want(FirstRoom, "1", "2", "3", "4", "5") {
			if age := time.Since(m.Time); age < 0 || age > time.Minute {
				t.Errorf("%q has the time %v", m.Text, m.Time)
			}
		}
		ann.wantNotice("The clock of bob shows 1970")
	})
}

func TestAScriptsMessageSortsLastDespiteClockSkew(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.skew = 5 * time.Hour })
		ann.say("question")
		addDesk(t, lan, "script", func(d *desk) { d.opt.History = Live }).say("answer")
		ann.want(FirstRoom, "question", "answer")
	})
}

func TestHistoryReachesAChatThatIsNotConnectedToTheAuthor(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		addDesk(t, lan, "bob")
		carol := addDesk(t, lan, "carol")
		lan.Cut(ann.Host, carol.Host)
		lan.Cut(carol.Host, ann.Host)
		time.Sleep(time.Minute)
		ann.say("hello")
		time.Sleep(gossipInterval)
		carol.want(FirstRoom, "hello")
	})
}

func TestHistoryCrossesBetweenGatewaysHoweverManyLeavesTheyHave(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		dials := func(gateway string, isLeaf bool) func(*desk) {
			return func(d *desk) {
				d.cfg.BeaconPort = -1
				d.cfg.Listen = ":5000"
				d.cfg.Leaf = isLeaf
				d.cfg.Peers = []string{"tcp://" + gateway + ":5000"}
			}
		}
		addDesk(t, lan, "east", dials("west", false))
		west := addDesk(t, lan, "west", dials("east", false))
		ann := addDesk(t, lan, "ann", dials("east", true))
		for i := range 4 {
			addDesk(t, lan, fmt.Sprint("leaf", i), dials("west", true))
		}
		var said []string
		for i := range 3 {
			said = append(said, fmt.Sprint(i))
			ann.say(said[i])
			time.Sleep(gossipInterval)
			west.want(FirstRoom, said...)
		}
	})
}

func TestAttachmentsAreFetchedFromLeavesLast(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		for i := range 4 {
			addDesk(t, lan, fmt.Sprint("leaf", i), func(d *desk) { d.cfg.Leaf = true })
		}
		gateway := addDesk(t, lan, "gateway")
		sources := ann.chat.sources(Message{Room: FirstRoom})
		if len(sources) != 5 || sources[0] != gateway.chat.node.ID() {
			t.Errorf("the sources are %v, want the gateway and then four leaves", sources)
		}
	})
}

func TestHistoryOnASlowLink(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		bob.Stop()
		var said []string
		for i := range 1000 {
			said = append(said, fmt.Sprint(i))
			ann.must(ann.seat().Say(t.Context(), FirstRoom, said[i]))
		}
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 4000, Delay: 200 * time.Millisecond})
		bob.Start()
		time.Sleep(30 * time.Second)
		if got := texts(bob.seat().Messages(FirstRoom, 1)); !slices.Equal(got, said[999:]) {
			t.Errorf("the end does not come first: %q", got)
		}
		time.Sleep(5 * time.Minute)
		bob.want(FirstRoom, said...)
		if shown := bob.shown(Recalled); len(shown) != len(said) {
			t.Errorf("%d were shown", len(shown))
		}
	})
}

func TestAChatWithoutHistory(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		shy := addDesk(t, lan, "shy", func(d *desk) { d.opt.History = Private })
		if err := shy.seat().Say(t.Context(), FirstRoom, "alone"); !errors.Is(err, ErrAlone) {
			t.Errorf("got %v", err)
		}
		ann := addDesk(t, lan, "ann")
		ann.say("before")
		script := addDesk(t, lan, "script", func(d *desk) { d.opt.History = Live })
		shy.say("off the record")
		script.say("on the record")
		ann.want(FirstRoom, "before", "off the record", "on the record")
		script.want(FirstRoom, "off the record", "on the record")
		addDesk(t, lan, "bob").want(FirstRoom, "before", "on the record")
		ann.restart()
		ann.want(FirstRoom, "before", "on the record")
		shy.restart()
		shy.want(FirstRoom)
	})
}

func TestClustersKeepTheirHistory(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.cfg.Cluster = "lab" })
		ann.say("in the lab")
		bob := addDesk(t, lan, "bob") // without a cluster, it connects to ann
		ann.say("heard by bob")
		bob.say("heard by ann")
		time.Sleep(2 * gossipInterval)
		bob.want(FirstRoom, "heard by bob", "heard by ann")
		ann.Stop()
		addDesk(t, lan, "carol").want(FirstRoom, "heard by ann")
		ann.cfg.Cluster = ""
		ann.restart()
		ann.want(FirstRoom, "heard by ann")
		bob.want(FirstRoom, "heard by bob", "heard by ann")
	})
}

func TestNothingLeavesASecureMesh(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		secure := func(d *desk) {
			d.cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
		}
		ann := addDesk(t, lan, "ann", secure)
		bob := addDesk(t, lan, "bob", secure)
		key, _ := ann.current().Node().Identity(ann.current().Node().ID())
		bob.Stop()
		ann.say("secret")
		ann.whisper("bob", "more secret")
		for _, d := range []*desk{ann, bob} {
			d.cfg.Security = nil
			d.restart()
		}
		for _, d := range []*desk{ann, bob} {
			d.want(FirstRoom)
			d.want(Whispers)
			secure(d)
			d.restart()
		}
		bob.want(FirstRoom, "secret")
		bob.want(Whispers, "more secret")
		if again, _ := ann.current().Node().Identity(ann.current().Node().ID()); again.Key != key.Key {
			t.Error("the key has changed")
		}
	})
}

func TestOldMessagesExpire(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		ann.say("old")
		ann.setSkew(50 * 365 * 24 * time.Hour)
		ann.say("after a jump")
		ann.restart()
		ann.want(FirstRoom, "old", "after a jump")
		for week := range 4 {
			ann.setSkew(50*365*24*time.Hour + time.Duration(week+1)*7*24*time.Hour)
			ann.say(fmt.Sprint("week ", week))
		}
		ann.restart()
		ann.want(FirstRoom, "after a jump", "week 0", "week 1", "week 2", "week 3")
		if text := ann.readFile(history.JournalFile); bytes.Contains(text, []byte(`"old"`)) {
			t.Error("the text is still on the disk")
		}
	})
}
