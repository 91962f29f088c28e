package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestFind(t *testing.T) {
	f := newFixture(t)
	f.enter(zyre.ID{0xb1}, "bob", version, flagPersistent)
	f.advance(time.Second)
	f.enter(bobID, "bob", version, flagPersistent)
	f.enter(carolID, "carol", version, flagPersistent)
	f.advance(time.Second)
	f.receive(carolID, packet{Presence: &presence{Guests: []people.Guest{{ID: tomID, Name: "bob"}}}})
	f.admit(miaID, "Mia").Watch()
	f.admit("aaaa"+tomID[4:], "Max").Watch()
	for name, want := range map[string]string{
		"BOB":          bobID.String(), // the host who was seen last, and never the guest
		"mia":          miaID,
		tomID:          tomID,
		"{ca-00}":      carolID.String(),
		"ca0":          "no online or offline user",
		"":             "no online or offline user",
		"aaaa":         "matches 2 peers",
		"aaaaa":        miaID,
		"ann":          "you are the only user",
		bobID.String(): bobID.String(),
	} {
		found, err := f.host.Find(name)
		var got string
		if err != nil {
			got = err.Error()
		} else {
			got = listIDs(found)
		}
		if !strings.Contains(got, want) || len(found) > 1 {
			t.Errorf("Find(%q) = %s, want %s", name, got, want)
		}
	}
}

func TestAMembersNameMeansOnlyItsKeys(t *testing.T) {
	key := curve.Key{1}
	person := func(id byte, guest, command string, key curve.Key) Person {
		return Person{Node: zyre.ID{id}, Guest: guest, Name: "bob", Here: true, Command: command, key: key}
	}
	receivers := []Person{person(1, "", "", key), person(2, "", "ping", key)}
	others := []Person{person(1, miaID, "", key), person(3, "", "shout", key), person(4, "", "", curve.Key{2})}
	owners := []zyre.Identity{{Key: key}}
	found, _ := findMember(append(others, receivers...), "bob", owners)
	check.Equal(t, "receivers", listIDs(found), listIDs(receivers))
	if found, err := findMember(others, "bob", owners); err == nil {
		t.Errorf("found %v", found)
	}
}

func TestGuestsOfAnOfflineHostAreOffline(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version, flagPersistent)
	f.receive(bobID, packet{Presence: &presence{Guests: []people.Guest{{ID: tomID, Name: "Al", Here: true}}}})
	f.handle(&zyre.Event{Kind: zyre.Exit, Peer: bobID})
	_, stop := f.admit(miaID, "Mia").Watch()
	people := f.host.People()
	if len(people) != 3 || !people[0].IsIn(FirstRoom) || people[0].IsIn("TEA") || people[1].Here || people[1].String() != "Al (guest of bob)" {
		t.Errorf("people: %+v", people)
	}
	stop()
	check.Equal(t, "a guest without a page is in the room", f.host.People()[2].IsIn(FirstRoom), false)
}

func TestDoubtfulNames(t *testing.T) {
	f := newFixture(t)
	check.Equal(t, "open mesh", f.forDisplay(Who{Name: "bob"}).String(), "bob")
	check.Equal(t, "imitated mark", f.forDisplay(Who{Name: "✓bob"}).String(), "~✓bob")
	f.people.NoteMember("bob")
	check.Equal(t, "claimed", f.forDisplay(Who{Name: "bob"}).String(), "~bob")
	check.Equal(t, "authenticated", f.forDisplay(Who{Name: "Bob", Member: "bob"}).Doubtful, false)
	guest := Who{Guest: miaID, Name: "bob", Member: "bob"}
	check.Equal(t, "guest with the host's name", f.forDisplay(guest).String(), "~bob (guest of ✓bob)")
}

func TestUnreadCountsOnlyWhatOthersWroteToTheHost(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	tom := f.admit(tomID, "Tom")
	f.must(f.host.Say(t.Context(), FirstRoom, "own"))
	f.must(mia.Say(t.Context(), FirstRoom, "from Mia"))
	f.must(mia.Whisper(t.Context(), tom.Self(), "between guests"))
	check.Equal(t, "room", f.Host().Unread(FirstRoom), 1)
	check.Equal(t, "whispers", f.Host().Unread(Whispers), 0)
	check.Equal(t, "own message", f.host.Messages(FirstRoom, -1)[0].Unread, false)
	check.Equal(t, "view of a guest", tom.Messages(FirstRoom, 1)[0].Unread, false)
}
