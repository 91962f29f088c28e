package talk

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (d *desk) whisperParty(text string, names ...string) *Party {
	d.t.Helper()
	var to []Who
	for _, name := range names {
		found, err := d.seat().Find(name)
		d.must(err)
		to = append(to, found[0].Who)
	}
	party, err := d.seat().NewParty(to)
	d.must(err)
	d.must(d.seat().Write(d.t.Context(), Conversation{Party: party}, text))
	time.Sleep(time.Second)
	return party
}

func TestAPrivateConversationWithGuests(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		eve := addDesk(t, lan, "eve")
		seats := []*Seat{ann.seat(), bob.seat(), ann.admit("Mia"), bob.admit("Tom")}
		outsider := bob.admit("Zoe")
		party := ann.whisperParty("secret", "bob", "Mia", "Tom")
		wantStates(t, ann.seat(), Held)
		id := ann.want(Whispers, "secret")[0].ID
		for _, s := range seats {
			_, stop := s.Watch()
			defer stop()
			m := wantTexts(t, s, Whispers, "secret")[0]
			check.Equal(t, "IDs", m.ID+m.Party.ID, id+party.ID)
			check.Equal(t, "found", len(search(s, "secret", 9)), 1)
		}
		time.Sleep(time.Second)
		wantStates(t, ann.seat(), Delivered)
		check.Equal(t, "events: waiting, held, delivered", len(ann.shown(Said, Changed)), 3)
		bob.seat().MarkRead(Whispers, isIn(Conversation{With: ann.seat().Self()}))
		check.Equal(t, "unread", bob.current().Host().Unread(Whispers), 1)
		bob.seat().MarkRead(Whispers, isIn(Conversation{Party: party}))
		check.Equal(t, "unread", bob.current().Host().Unread(Whispers), 0)
		check.Equal(t, "outsiders' parties", len(outsider.Parties())+len(eve.seat().Parties()), 0)
		check.Equal(t, "refused", outsider.Write(t.Context(), Conversation{Party: party}, "hi") != nil, true)

		ann.must(seats[3].Write(t.Context(), Conversation{Party: seats[3].Parties()[0]}, "reply"))
		ann.delete("secret")
		for _, s := range seats {
			wantTexts(t, s, Whispers, "reply")
		}
		check.Equal(t, "files", ann.filesWith("secret")+bob.filesWith("secret"), "")

		ann.current().Dismiss(seats[2].guest)
		ann.must(ann.seat().Write(t.Context(), Conversation{Party: party}, "later"))
		time.Sleep(time.Second)
		bob.want(Whispers, "reply", "later")
		check.Equal(t, "reason", ann.want(Whispers, "reply", "later")[1].Reason, "Mia has left")
	})
}

func TestAReplyWaitsForTheKeyOfAStranger(t *testing.T) {
	members := meshtest.NewRoster(t, "owner call reboot", "ann", "bob", "carol", "eve")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		add := func(name string) *desk {
			return addDesk(t, lan, name, func(d *desk) { d.cfg = members.Config(name) })
		}
		ann := add("ann")
		carol := add("carol")
		carol.Stop()
		bob := add("bob")
		ann.whisperParty("hello", "bob", "carol")
		party := bob.want(Whispers, "hello")[0].Party
		check.Equal(t, "others", fmt.Sprint(party.Others), "[✓ann ~carol]")
		bob.must(bob.seat().Write(t.Context(), Conversation{Party: party}, "reply"))
		eve := addDesk(t, lan, "eve", func(d *desk) {
			d.cfg = members.Config("eve")
			d.cfg.ID = carol.current().node.ID()
		})
		bob.restart()
		eve.want(Whispers)
		wantStates(t, bob.seat(), "", Waiting)
		eve.Stop()
		carol.restart()
		time.Sleep(time.Minute)
		check.Equal(t, "received", len(carol.seat().Messages(Whispers, -1)), 2)
		check.Equal(t, "conversations", len(carol.seat().Parties()), 1)
		wantStates(t, bob.seat(), "", Delivered)
	})
}

func TestNotesStayInTheChat(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		phone := ann.current().DeviceSeat()
		ann.must(phone.Whisper(t.Context(), phone.Self(), "secret"))
		ann.must(phone.AttachFor(t.Context(), phone.Self(), "plan", strings.NewReader("secret")))
		ann.restart()
		check.Equal(t, "IsNote", ann.want(Whispers, "secret", "")[0].IsNote(), true)
		wantTexts(t, ann.admit("Mia"), Whispers)
		check.Equal(t, "bob's files", bob.filesWith("secret", "plan"), "")
		ann.delete("secret")
		ann.delete("plan")
		check.Equal(t, "ann's files", ann.filesWith("secret", "plan"), "")
	})
}

func TestOnlyOfflinePeopleCanBeForgotten(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		bob.admit("Mia")
		check.Equal(t, "refused", ann.current().Forget(bob.seat().address()) != nil, true)
		bob.Stop()
		time.Sleep(time.Second)
		ann.must(ann.current().Forget(bob.seat().address()))
		ann.restart()
		check.Equal(t, "people", len(ann.seat().People()), 0)
		bob.restart()
		check.Equal(t, "people", len(ann.seat().People()), 2)
	})
}
