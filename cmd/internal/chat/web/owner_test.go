//go:build long

package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyTheWindowManagesTheChat(t *testing.T) {
	s := startServer(t)
	w, controls := startWindow(t, s)
	mia := joined(t, s, "Mia").open()
	phone := linked(t, s, openWindow(t, w)).open()
	token := s.currentToken()
	for do := range ownerActions {
		for _, p := range []*page{mia, phone} {
			check.Equal(t, p.self.Name+": "+do, p.ask(request{Do: do, Text: mia.self.ID}).Error, sentence(errOwnerOnly))
		}
	}
	for _, do := range []string{"deviceLink", "revoke", "rename"} {
		check.Equal(t, "phone: "+do, phone.ask(request{Do: do, Text: "x"}).Error, sentence(errOwnerOnly))
	}
	check.Equal(t, "no passphrase is set", controls.passphrase.Load() == nil, true)
	check.Equal(t, "nothing has changed", s.currentToken() == token && !controls.hasQuit.Load() && len(s.chat.Rooms()) == 1, true)

	s.chat.Host().Refresh()
	presence := phone.await(func(f frame) bool { return f.Presence != nil }).Presence
	check.Equal(t, "role of the phone", presence.Role, roleDevice)
	check.Equal(t, "the phone sees no link and no devices", presence.Owner == nil && presence.Devices == nil, true)
}

func TestTheWindowManagesRoomsAndGuests(t *testing.T) {
	s := startServer(t)
	w, controls := startWindow(t, s)
	ann := openWindow(t, w)
	check.Equal(t, "other rooms", ann.must("otherRooms", "").Rooms[0].Name, "tea")
	check.Equal(t, "no name", ann.ask(request{Do: "join", Text: " "}).Error, "Enter the name of a room.")
	check.Equal(t, "long name", ann.ask(request{Do: "join", Text: strings.Repeat("x", 256)}).Error != "", true)
	check.Equal(t, "joined", ann.must("join", "tea").Rooms[0].Conversation, inRoom("tea"))
	ann.must("leave", "office")
	check.Equal(t, "rooms", strings.Join(s.chat.Rooms(), " "), "tea")

	mia := joined(t, s, "Mia").open()
	old := pathOfLink(s)
	ann.must("renewLink", "")
	newBrowser(t, s).do("GET", old, "").want(http.StatusForbidden, "outdated")
	link := ann.must("guestLink", "").Link
	check.Equal(t, "link", link.URLs[0], s.URLs()[0])
	check.Equal(t, "the code starts with a finder pattern", strings.HasPrefix(link.Code.Path, "M0 0h1v1h-1zM1 0h1"), true)
	check.Equal(t, "warnings", len(link.Warnings), len(s.Warnings()))
	ann.must("kick", mia.self.ID)
	mia.await(func(f frame) bool { return f.Dismissed })
	check.Equal(t, "second kick", ann.ask(request{Do: "kick", Text: mia.self.ID}).Error, "That person is not one of your guests.")

	ann.must("stopGuests", "")
	for _, do := range []string{"guestLink", "renewLink", "deviceLink"} {
		check.Equal(t, do, ann.ask(request{Do: do}).Error, sentence(ErrNoGuestPage))
	}
	check.Equal(t, "link while stopped", w.view().GuestLink, "")
	ann.must("startGuests", "")
	check.Equal(t, "link after the start", w.view().GuestLink, s.URLs()[0])
	ann.must("quit", "")
	check.Equal(t, "has quit", controls.hasQuit.Load(), true)
}

func TestTheWindowShowsTheLatestNotices(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	ann := openWindow(t, w)
	for _, text := range []string{"a", "b", "c", "c", "d\x1b"} {
		w.Notify(text)
	}
	ann.await(func(f frame) bool {
		return f.Presence != nil && strings.Join(f.Presence.Owner.Notices, " ") == `b c d\x1b`
	})
	ann.must("dismissNotice", "c")
	check.Equal(t, "notices", strings.Join(w.view().Notices, " "), `b d\x1b`)
}

func TestReadingInTheWindowClearsTheHostsMarks(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	otherTab := openWindow(t, w)
	mia := joined(t, s, "Mia").open()
	tom := joined(t, s, "Tom").open()
	mia.say(office, "one")
	mia.say(office, "two")
	mia.say(ann.self.Conversation, "psst")
	tom.say(ann.self.Conversation, "hey")
	messages := ann.read(office)
	summary := func() summaryView { return ann.ask(request{Do: "summarize"}).Summaries[office] }

	mia.ask(request{Do: "seen", Conversation: office, Order: messages[1].Order})
	check.Equal(t, "unread after a guest has read", summary().Unread, 2)
	ann.ask(request{Do: "seen", Conversation: office, Order: messages[0].Order})
	otherTab.await(func(f frame) bool { return f.Recount })
	check.Equal(t, "unread", summary().Unread, 1)
	check.Equal(t, "mark", *summary().Read, messages[1].Order-1)
	s.chat.Host().MarkRead("office", nil)
	check.Equal(t, "mark after reading in the terminal", *summary().Read, messages[1].Order)

	ann.ask(request{Do: "seen", Conversation: tom.self.Conversation, Order: 1 << 53})
	summaries := ann.ask(request{Do: "summarize"}).Summaries
	check.Equal(t, "unread from Tom", summaries[tom.self.Conversation].Unread, 0)
	check.Equal(t, "unread from Mia", summaries[mia.self.Conversation].Unread, 1)
}

func TestRoutineNoticesDisplaceNoWarning(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	ann := openWindow(t, w)
	for _, text := range []string{"a", "b", "c"} {
		w.Notify(text)
		w.NotifyRoutine(text + "\x1b")
	}
	ann.await(func(f frame) bool {
		return f.Presence != nil && strings.Join(f.Presence.Owner.Notices, " ") == `a b c c\x1b`
	})
	ann.must("dismissNotice", "b")
	check.Equal(t, "notices", strings.Join(w.view().Notices, " "), `a c c\x1b`)
	ann.must("dismissNotice", `c\x1b`)
	check.Equal(t, "notices", strings.Join(w.view().Notices, " "), "a c")
}
