package web

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestHistoryIsReadAroundAnyPosition(t *testing.T) {
	const count = nearMessages + 50
	s := startServer(t)
	for i := range count {
		s.chat.Host().Say(t.Context(), "office", strconv.Itoa(i))
	}
	all := s.chat.Host().Messages("office", -1)
	mia := joined(t, s, "Mia").open()
	for _, c := range []struct {
		at                 int
		want               string
		hasOlder, hasNewer bool
	}{
		{1, "0, 1, 2, 3", false, true},
		{51, "50, 51, 52, 53", true, true},
		{52, "51, 52, 53, 54", true, true},
		{count - 2, "847, 848, 849", true, false},
	} {
		reply := mia.ask(request{Do: "read", Conversation: office, Order: all[c.at].Order, Message: all[c.at].ID, Before: 2, After: 2})
		wantTexts(t, "excerpt", reply.Messages, c.want)
		if reply.HasOlder != c.hasOlder || reply.HasNewer != c.hasNewer {
			t.Errorf("around %d: older %v, newer %v", c.at, reply.HasOlder, reply.HasNewer)
		}
	}
	if got := mia.ask(request{Do: "read", Conversation: office, Before: -1, After: 1 << 30}).Messages; len(got) != maxExcerpt {
		t.Errorf("a greedy page gets %d messages", len(got))
	}
	read := map[conversation]int64{office: all[count-4].Order}
	if got := mia.ask(request{Do: "summarize", Read: read}).Summaries[office]; got.Unread != 3 || got.Last != all[count-1].Order {
		t.Errorf("summary: %+v", got)
	}
}

func TestASummaryHasTheNewestUnreadMention(t *testing.T) {
	s := startServer(t)
	mia := joined(t, s, "Mia").open()
	long := "Mia, " + strings.Repeat("ü", maxAlert)
	for _, text := range []string{"Mia, first", long, "Miami"} {
		s.chat.Host().Say(t.Context(), "office", text)
	}
	mia.say(office, "This is Mia")
	all := s.chat.Host().Messages("office", -1)
	alertAfter := func(order int64) *messageView {
		return mia.ask(request{Do: "summarize", Read: map[conversation]int64{office: order}}).Summaries[office].Alert
	}
	if got := alertAfter(0); got == nil || got.Text != string([]rune(long)[:maxAlert]) {
		t.Errorf("alert = %+v, want the start of the second message", got)
	}
	if got := alertAfter(all[1].Order); got != nil {
		t.Errorf("alert = %+v, want none after the last mention was read", got)
	}
}

func TestAllUnreadMessagesAreCounted(t *testing.T) {
	const count = 250
	s := startServer(t)
	w, _ := startWindow(t, s)
	tom := check.Must(s.chat.Admit(strings.Repeat("a", 32), "Tom"))
	tom.Say(t.Context(), "office", "ann and Mia, this is the only mention")
	for i := range count - 1 {
		tom.Say(t.Context(), "office", strconv.Itoa(i))
	}
	first := tom.Messages("office", -1)[0]
	check.Equal(t, "the window is open before a tab connects", w.Announces(), false)
	ann := openWindow(t, w)
	check.Equal(t, "the window is open", w.Announces(), true)
	for _, isSilent := range []bool{true, true, false} {
		ann.ask(request{Do: "locate", Silent: isSilent})
		check.Equal(t, "the window announces messages", w.Announces(), !isSilent)
	}
	for _, p := range []*page{ann, joined(t, s, "Mia").open()} {
		summary := p.ask(request{Do: "summarize", Read: map[conversation]int64{office: 0}}).Summaries[office]
		check.Equal(t, p.self.Name+": unread", summary.Unread, count)
		check.Equal(t, p.self.Name+": is alerted", summary.Alert != nil, true)
	}
	check.Equal(t, "mark", *ann.ask(request{Do: "summarize"}).Summaries[office].Read, first.Order-1)
}

// startArchivist starts a chat that has archived count private messages, half with one guest and half in
// a conversation with two.
func startArchivist(t testing.TB, dir string, count int) (chat *talk.Chat, person, party conversation) {
	var elapsed atomic.Int64
	start := time.Now()
	now := func() time.Time { return start.Add(time.Duration(elapsed.Load())) }
	chat, _ = startChatWith(t, "ann", talk.Options{Dir: dir, Keep: talk.Forever, Now: now})
	ann := chat.Host()
	mia := check.Must(chat.Admit(strings.Repeat("a", 32), "Mia"))
	tom := check.Must(chat.Admit(strings.Repeat("b", 32), "Tom"))
	mia.Watch()
	tom.Watch()
	three := check.Must(ann.NewParty([]talk.Who{mia.Self(), tom.Self()}))
	const perRound = 1000 // well below the quota of recent messages
	for written := 0; written < count; {
		for end := min(count, written+perRound); written < end; written += 2 {
			check.NoError(t, mia.Whisper(t.Context(), ann.Self(), "an older whisper"))
			check.NoError(t, ann.Write(t.Context(), talk.Conversation{Party: three}, "an older message for two"))
		}
		for range 5 { // the time of a room advances by at most a week for each message
			elapsed.Add(int64(7 * 24 * time.Hour))
			check.NoError(t, tom.Whisper(t.Context(), tom.Self(), "a week has passed"))
		}
		check.NoError(t, chat.SetKeep(talk.Forever)) // archives them now
	}
	check.Equal(t, "archived", len(chat.Archived(talk.Whispers)), count)
	check.NoError(t, ann.Write(t.Context(), talk.Conversation{Party: three}, "a recent message for two"))
	check.NoError(t, mia.Whisper(t.Context(), ann.Self(), "a recent whisper"))
	return chat, conversationWith(mia.Self()), inParty(three)
}

func TestTheWindowDoesNotVisitTheArchiveForEachMessage(t *testing.T) {
	const archived = 2000
	chat, person, party := startArchivist(t, "", archived)
	ann := newGuest(chat.Host())
	last := chat.Host().Page(talk.Conversation{With: check.Must(person.partner(ann.seat))}, nil, 1)[0]
	for name, step := range map[string]func(){
		"say to a party":  func() { check.NoError(t, ann.say(t.Context(), party, "new")) },
		"mark as read":    func() { person.markRead(chat.Host(), last.Order) },
		"summarize":       func() { newGuest(ann.seat).summarize(chat.Rooms(), nil, nil) },
		"read elsewhere":  func() { conversationWith(ann.seat.Self()).around(ann.seat, last, 1, 1, true) },
		"list the people": func() { ann.seat.Parties() },
	} {
		// Each visited message needs several allocations.
		if count := testing.AllocsPerRun(3, step); count > archived/2 {
			t.Errorf("%s: %v allocations with %d archived messages", name, count, archived)
		}
	}
}

func TestWhispersAreSummarizedFromTheFirstUnreadOne(t *testing.T) {
	chat, person, party := startArchivist(t, "", 10)
	mia, _ := chat.Guest(strings.Repeat("a", 32))
	first := chat.Host().UnreadMessages(talk.Whispers)[0]
	check.NoError(t, chat.Host().Whisper(t.Context(), mia.Self(), "answer"))
	check.NoError(t, mia.Whisper(t.Context(), chat.Host().Self(), "another"))
	own := newGuest(chat.Host()).summarize(chat.Rooms(), nil, nil)
	check.Equal(t, "unread by the host", own[person].Unread, 2)
	check.Equal(t, "the host's mark", *own[person].Read, first.Order-1)
	check.Equal(t, "a conversation that is read", *own[party].Read, own[party].Last)
	check.Equal(t, "unread by a guest without a mark", newGuest(mia).summarize(chat.Rooms(), nil, nil)[party].Unread, 6)
	read := map[conversation]int64{party: own[party].Last - 1}
	check.Equal(t, "unread by a guest with a mark", newGuest(mia).summarize(chat.Rooms(), read, nil)[party].Unread, 1)
}
