package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestGuestsSeeOnlyTheirOwnWhispers(t *testing.T) {
	s := startServer(t)
	host := s.chat.Host()
	mia := joined(t, s, "Mia").open()
	bob := joined(t, s, "bob").open()
	eve := joined(t, s, "Eve").open()
	mia.say(bob.self.Conversation, "secret one")
	mia.say(with(host.Self()), "secret two")
	host.Whisper(t.Context(), must(host.Find("bob"))[0].Who, "secret three")
	mia.say(office, "no secret")

	for _, c := range []conversation{mia.self.Conversation, bob.self.Conversation, with(host.Self()), "", "#"} {
		wantTexts(t, "Eve reads "+string(c), eve.read(c), "")
	}
	wantTexts(t, "Eve finds", eve.ask(request{Do: "search", Text: "secret"}).Messages, "no secret")
	wantTexts(t, "Eve gets", eve.pushed, "no secret")
	if summaries := eve.ask(request{Do: "summarize"}).Summaries; len(summaries) != 1 {
		t.Errorf("Eve knows of %v", summaries)
	}
	wantTexts(t, "bob reads Mia", bob.read(mia.self.Conversation), "secret one")
	wantTexts(t, "bob reads ann", bob.read(with(host.Self())), "secret three")
}

func TestGuestsFollowTheRoomsOfTheHost(t *testing.T) {
	s := startServer(t)
	mia := joined(t, s, "Mia").open()
	mia.say(office, "hello")
	s.chat.Join("lab")
	s.chat.Leave("office")
	for {
		if p := mia.next().Presence; p != nil && len(p.Rooms) == 1 && p.Rooms[0].Name == "lab" {
			break
		}
	}
	wantTexts(t, "the room that was left", mia.read(office), "")
	if reply := mia.ask(request{Do: "say", Conversation: office, Key: "1", Text: "a"}); !strings.Contains(reply.Error, "not in the room") {
		t.Errorf("reply: %+v", reply)
	}
}

func TestMessageThatIsSentAgainArrivesOnce(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	b.open().say(office, "once")
	again := b.open()
	again.say(office, "once")
	b.upload(office, "file", "a.txt", "a").want(http.StatusOK, "")
	b.upload(office, "file", "a.txt", "a").want(http.StatusOK, "")
	wantTexts(t, "the room", again.read(office), "once, a.txt")
}

func TestWhisperIsHeldWhileThePageIsClosed(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	mia := b.open()
	mia.conn.CloseNow()
	zyretest.Wait(t, func() bool { return !s.chat.Host().People()[0].Here }, "Mia is still here")
	bob := joined(t, s, "bob").open()
	bob.say(mia.self.Conversation, "later")
	if state := bob.pushed[0].State; state != talk.Held {
		t.Errorf("the whisper is %s", state)
	}
	if unread := b.open().ask(request{Do: "summarize"}).Summaries[bob.self.Conversation].Unread; unread != 1 {
		t.Errorf("Mia has %d unread whispers", unread)
	}
	if state := bob.read(mia.self.Conversation)[0].State; state != talk.Delivered {
		t.Errorf("the whisper is %s", state)
	}
}

func TestDismissedGuestIsShutOut(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	mia := b.open()
	s.chat.Dismiss(mia.self.ID)
	s.chat.Host().Say(t.Context(), "office", "afterwards")
	for isDismissed := false; !isDismissed; {
		isDismissed = mia.next().Dismissed
	}
	wantTexts(t, "Mia gets", mia.pushed, "")
	b.join("Mia").want(http.StatusForbidden, "invitation")
}
