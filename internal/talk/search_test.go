package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestSearch(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	tom := f.admit(tomID, "Tom")
	f.must(f.Join("HR"))
	f.must(f.host.Say(t.Context(), "HR", "tea in a room that was left"))
	f.must(f.Leave("HR"))
	for _, text := range []string{"green tea", "coffee", "ＴＥＡ time", "more tea"} {
		f.must(f.host.Say(t.Context(), FirstRoom, text))
	}
	f.advance(time.Second)
	f.must(tom.Whisper(t.Context(), f.host.Self(), "secret tea"))
	search := func(s *Seat, words string, n int) string { return strings.Join(texts(s.Search(words, n)), "|") }
	check.Equal(t, "guest", search(mia, "Tea", 9), "green tea|ＴＥＡ time|more tea")
	check.Equal(t, "accents", search(mia, "CÖFFÉE", 9), "coffee")
	check.Equal(t, "only an accent", search(mia, "\u0301", 9), "")
	check.Equal(t, "latest", search(f.host, "tea", 2), "more tea|secret tea")
	check.Equal(t, "all words", search(f.host, "tea tom", 9), "secret tea")

	dropped := f.room(FirstRoom).Entries()[0]
	f.history.Erase(dropped)
	check.Equal(t, "dropped during a search", len(mia.appendIfShown(nil, dropped)), 0)

	f.guestSearching.Lock()
	check.Equal(t, "host during a guest's search", search(f.host, "coffee", 1), "coffee")
	f.guestSearching.Unlock()
	f.cancel()
	check.Equal(t, "after the chat has closed", search(mia, "tea", 9), "")
}

func TestASearchLimitsTheExpansionOfAText(t *testing.T) {
	q := newQuery("end")
	check.Equal(t, "longest ordinary text", q.matches(&record{Text: strings.Repeat("½", MaxText/3) + "end"}), true)
	check.Equal(t, "after a few hundred ligatures", q.matches(&record{Text: strings.Repeat("\ufdfa", 300) + "end"}), false)
	check.Equal(t, "after ligatures", q.matches(&record{Text: strings.Repeat("\ufdfa", MaxText/4) + "end"}), false)
	check.Equal(t, "file name", q.matches(&record{File: File{Name: "END.txt"}}), true)
}
