package talk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestRoomsAreLimited(t *testing.T) {
	f := newFixture(t)
	for i := range 63 {
		f.must(f.Join(fmt.Sprint(i)))
	}
	check.Equal(t, "a 65th room is refused", f.Join("TEA") != nil, true)
	f.must(f.Join(FirstRoom))
	f.must(f.Leave("0"))
	f.must(f.Join("TEA"))
	if rooms := f.Rooms(); len(rooms) != 64 || rooms[0] != "TEA" || rooms[1] != FirstRoom || slices.Contains(rooms, "0") {
		t.Errorf("rooms: %q", rooms)
	}
}

func TestAFloodIsReportedOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	r := f.roomRecord(longText)
	for range largeCount {
		r.Order++
		f.merge(bob, r, 0)
	}
	check.Equal(t, "messages", len(f.room(FirstRoom).Entries()), (16<<20)/(500+len("CHATbob")+MaxText))
	if notices := f.take(Notice); len(notices) != 1 || !strings.HasPrefix(notices[0].Text, "bob has reached the per-person history limit in CHAT") {
		t.Errorf("notices: %+v", notices)
	}
}

func TestNoticeTopicsAreLimited(t *testing.T) {
	f := newFixture(t)
	for i := range 300 {
		f.noticeOnce(fmt.Sprint(i), "notice")
	}
	check.Equal(t, "notices", len(f.take(Notice)), 256)
}

func (f *fixture) isContact(id zyre.ID) bool {
	return slices.ContainsFunc(f.people.Contacts(), func(c *people.Contact) bool { return c.Node == id })
}

func TestContactsAreLimited(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "not persistent", version)
	f.enter(carolID, "not a chat", flagPersistent)
	check.Equal(t, "contacts", len(f.people.Contacts()), 0)
	id := func(i int) zyre.ID { return zyre.ID{1, byte(i >> 8), byte(i)} }
	for i := range 1001 {
		f.advance(time.Second)
		f.enter(id(i), "bob", version, flagPersistent)
	}
	check.Equal(t, "contacts", len(f.people.Contacts()), 1000)
	check.Equal(t, "oldest contact", f.isContact(id(0)), false)
}

func TestOfflinePeopleAreForgottenAfterTheRetention(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version, flagPersistent)
	f.enter(carolID, "carol", version, flagPersistent)
	f.handle(&zyre.Event{Kind: zyre.Exit, Peer: carolID})
	f.admit(miaID, "Mia").Watch()
	f.admit(tomID, "Tom")
	f.advance(30 * 24 * time.Hour)
	f.cleanUp()
	check.Equal(t, "people at the limit", len(f.people.Contacts())+len(f.guests), 4)
	f.advance(time.Millisecond)
	f.cleanUp()
	if len(f.people.Contacts())+len(f.guests) != 2 || !f.isContact(bobID) || f.guests[miaID] == nil {
		t.Errorf("contacts %v, guests %v", f.people.Contacts(), f.guests)
	}
}

func TestAFullChatReplacesTheLongestIdleGuest(t *testing.T) {
	f := newFixture(t)
	id := func(i int) string { return fmt.Sprintf("%032x", i) }
	f.admit(id(0), "online").Watch()
	for i := 1; i < MaxGuests; i++ {
		f.advance(time.Second)
		f.admit(id(i), fmt.Sprint("guest ", i))
	}
	f.clock = f.guests[id(1)].lastSeen.Add(24 * time.Hour)
	if _, err := f.Admit(miaID, "Mia"); err == nil {
		t.Fatal("a guest was replaced too early")
	}
	notices := f.take(Notice)
	wantContains(t, notices[len(notices)-1].Text, "could not join", "/kick")
	f.advance(time.Hour)
	for _, invalid := range []string{"", "mia", id(2)} {
		_, err := f.Admit(invalid, "Mia")
		check.Equal(t, "refuses the ID "+invalid, err != nil, true)
	}
	idlest := f.guests[id(1)]
	f.admit(miaID, "Mia")
	check.Equal(t, "guests", len(f.guests), MaxGuests)
	check.Equal(t, "replaced guest", idlest.Rename("back"), ErrDismissed)
	check.Equal(t, "second dismissal", f.Dismiss(id(1)), false)
}

func TestWatcherCapacity(t *testing.T) {
	host := newWatcher(false)
	guest := newWatcher(true)
	for range 1023 {
		host.add(Event{})
		guest.add(Event{})
	}
	check.Equal(t, "capacity for one more", host.awaitCapacity(t.Context()), true)
	host.add(Event{})
	guest.add(Event{})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	check.Equal(t, "capacity when full", host.awaitCapacity(ctx), false)
	check.Equal(t, "events of the guest when full", len(guest.events), 1024)
	host.add(Event{})
	guest.add(Event{})
	check.Equal(t, "events of the host", len(host.Take()), 1025)
	if events := guest.Take(); len(events) != 2 || events[0].Kind != Behind {
		t.Errorf("the guest gets %d events", len(events))
	}
}

func TestWatcherCoalescesReloads(t *testing.T) {
	w := newWatcher(false)
	for _, ev := range []Event{{Kind: PeopleChanged}, {Kind: Merged}, {Kind: Merged, Room: "TEA"}} {
		w.add(ev)
		w.add(ev)
	}
	check.Equal(t, "events", len(w.Take()), 3)
}

func TestAGuestIsIdleFromWhenItsLastPageCloses(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	_, stop := mia.Watch()
	f.advance(48 * time.Hour)
	stop()
	f.advance(24 * time.Hour)
	check.Equal(t, "idle after a day", f.longestIdleGuest(), nil)
	f.advance(time.Second)
	check.Equal(t, "idle after more than a day", f.longestIdleGuest(), mia)
}
