package web

import (
	"net/http"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyMembersUseAPrivateConversation(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	b := joined(t, s, "Mia")
	mia := b.open()
	tom := joined(t, s, "Tom").open()
	eve := joined(t, s, "Eve").open()
	with := []conversation{ann.self.Conversation, tom.self.Conversation}
	for _, bad := range [][]conversation{nil, with[:1], {with[0], office}, slices.Repeat(with, 11)} {
		if reply := mia.ask(request{Do: "party", With: bad}); reply.Error == "" {
			t.Errorf("%q was accepted", bad)
		}
	}
	party := mia.ask(request{Do: "party", With: with}).Party.Conversation
	b.upload(party, "k", "plan.txt", "cake").want(http.StatusOK, "")
	tom.say(party, "yes")
	check.Equal(t, "Eve is refused", eve.ask(request{Do: "say", Conversation: party, Key: "k", Text: "hi"}).Error != "", true)
	wantTexts(t, "ann", ann.read(party), "plan.txt, yes")
	wantTexts(t, "ann's whispers with Tom", ann.read(tom.self.Conversation), "")
	wantTexts(t, "Eve", eve.read(party), "")
	wantTexts(t, "Eve by ID", eve.ask(request{Do: "locate", Message: ann.read(party)[0].ID}).Messages, "")
	check.Equal(t, "Eve's conversations", len(eve.ask(request{Do: "summarize"}).Summaries), 0)

	summary := ann.ask(request{Do: "summarize"}).Summaries[party]
	check.Equal(t, "unread", summary.Unread, 2)
	check.Equal(t, "other members", len(summary.Party.Others), 2)
	ann.ask(request{Do: "seen", Conversation: party, Order: summary.Last})
	check.Equal(t, "unread after reading", ann.ask(request{Do: "summarize"}).Summaries[party].Unread, 0)
}

func TestNotesReachOnlyTheOwnDevices(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	mia := joined(t, s, "Mia").open()
	phone := linked(t, s, ann).open()
	phone.say(phone.self.Conversation, "milk")
	mia.say(mia.self.Conversation, "bread")
	wantTexts(t, "ann's notes", ann.read(ann.self.Conversation), "milk")
	wantTexts(t, "Mia's notes", mia.read(mia.self.Conversation), "bread")
	wantTexts(t, "ann with Mia", ann.read(mia.self.Conversation), "")
	wantTexts(t, "Mia with ann", mia.read(ann.self.Conversation), "")
}
