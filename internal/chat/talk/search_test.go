package talk

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// search returns the first page of results.
func search(r Reader, words string, n int) []Message {
	found, _ := r.Search(words, Message{}, n)
	return found
}

// searchAll returns the results of all pages.
func searchAll(r Reader, words string, n int) []Message {
	all, hasOlder := r.Search(words, Message{}, n)
	for hasOlder {
		var found []Message
		found, hasOlder = r.Search(words, all[0], n)
		all = append(found, all...)
	}
	return all
}

func TestThePagesOfASearchHaveEveryMatchOnce(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(f.Join("HR"))
	for i := range 60 {
		f.must(f.host.Say(t.Context(), []string{FirstRoom, "HR"}[i%2], "tea "+strconv.Itoa(i)))
		f.must(f.host.Say(t.Context(), FirstRoom, "coffee"))
		f.advance([]time.Duration{0, 0, 3 * time.Second, -2 * time.Second, 0}[i%5]) // equal times, and a clock that jumps back
	}
	for _, reader := range []Reader{f.host, mia, f.Earlier()} {
		want, hasOlder := reader.Search("tea", Message{}, 60)
		check.Equal(t, "matches", len(want), 60)
		check.Equal(t, "a full last page has older ones", hasOlder, false)
		for _, size := range []int{1, 7, 30, 59} {
			check.Equal(t, "pages of "+strconv.Itoa(size), texts(searchAll(reader, "tea", size)), texts(want))
		}
	}
}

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
	find := func(s *Seat, words string, n int) string { return strings.Join(texts(search(s, words, n)), "|") }
	check.Equal(t, "guest", find(mia, "Tea", 9), "green tea|ＴＥＡ time|more tea")
	check.Equal(t, "accents", find(mia, "CÖFFÉE", 9), "coffee")
	check.Equal(t, "only an accent", find(mia, "\u0301", 9), "")
	check.Equal(t, "latest", find(f.host, "tea", 2), "more tea|secret tea")
	check.Equal(t, "all words", find(f.host, "tea tom", 9), "secret tea")

	dropped := f.room(FirstRoom).Entries()[0]
	f.history.Erase(dropped)
	check.Equal(t, "dropped during a search", len(mia.appendIfShown(nil, dropped)), 0)

	f.guestSearching.Lock()
	check.Equal(t, "host during a guest's search", find(f.host, "coffee", 1), "coffee")
	f.guestSearching.Unlock()
	f.cancel()
	check.Equal(t, "after the chat has closed", find(mia, "tea", 9), "")
}

func TestASearchLimitsTheExpansionOfAText(t *testing.T) {
	q := newQuery("end")
	check.Equal(t, "longest ordinary text", q.matches(&record{Text: strings.Repeat("½", MaxText/3) + "end"}), true)
	check.Equal(t, "after a few hundred ligatures", q.matches(&record{Text: strings.Repeat("\ufdfa", 300) + "end"}), false)
	check.Equal(t, "after ligatures", q.matches(&record{Text: strings.Repeat("\ufdfa", MaxText/4) + "end"}), false)
	check.Equal(t, "file name", q.matches(&record{File: File{Name: "END.txt"}}), true)
}
