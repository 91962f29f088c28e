package web

import (
	"strconv"
	"strings"
	"testing"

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
