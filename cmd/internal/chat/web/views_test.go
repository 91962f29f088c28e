package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNamesHaveTheMarksOfTheTerminal(t *testing.T) {
	guest := talk.Address{Guest: "1"}
	for _, c := range []struct {
		who           talk.Who
		note          string
		authenticated bool
	}{
		{talk.Who{Name: "ann"}, "", false},
		{talk.Who{Name: "ann", Member: "ann"}, "", true},
		{talk.Who{Name: "laptop", Member: "ann", Doubtful: true}, "✓ann", false},
		{talk.Who{Name: "x (✓ann)", Doubtful: true}, "", false},
		{talk.Who{Address: guest, Name: "Mia", Host: "ann"}, "guest of ann", false},
		{talk.Who{Address: guest, Name: "ann", Host: "pc", Member: "ann", Doubtful: true}, "guest of ✓ann", false},
		{talk.Who{Address: guest, Name: "Mia", Host: "✓ann"}, "guest of ~✓ann", false},
	} {
		if v := viewWho(c.who); v.Note != c.note || v.Authenticated != c.authenticated || v.Doubtful != c.who.Doubtful {
			t.Errorf("%v: %+v", c.who, v)
		}
	}
}

func TestControlsAreShownAndScriptsAreKept(t *testing.T) {
	v := viewMessage(talk.Message{From: talk.Who{Name: "a\u2069\u202eb"}, Text: "שלום\nمرحبا 👩\u200d💻\u202e"})
	if v.From.Name != `a\u2069\u202eb` || v.Text != "שלום\nمرحبا 👩\u200d💻\\u202e" {
		t.Errorf("name %q, text %q", v.From.Name, v.Text)
	}
}

func TestEveryTextFromAPeerIsEscaped(t *testing.T) {
	const override = "\u202e"
	who := talk.Who{Guest: "1", Name: override, Host: override}
	v := viewMessage(talk.Message{From: who, To: who, Text: override, Reason: override, File: talk.File{Name: "../" + override}})
	for i, got := range []string{v.From.Name, v.To.Name, strings.TrimPrefix(v.From.Note, "guest of "), v.Text, v.Reason, v.File.Name} {
		check.Equal(t, fmt.Sprint("field ", i), got, `\u202e`)
	}
}

func TestPresenceIdentifiesTheHost(t *testing.T) {
	s := startServer(t)
	check.Must(s.chat.Admit(strings.Repeat("b", 32), "Tom"))
	v := viewPresence(s.chat, check.Must(s.chat.Admit(strings.Repeat("a", 32), "Mia")))
	if len(v.People) != 2 || !v.People[0].IsHost || !v.People[0].Here || v.People[1].IsHost || v.People[1].Here || v.Days != 30 {
		t.Errorf("presence: %+v", v)
	}
}

func TestImitationsAreQuotedAndTagged(t *testing.T) {
	v := viewWho(talk.Who{Name: "x (✓ann)", Member: "eve", Tag: "3F2A1B"})
	check.Equal(t, "name", v.Name, `"x (✓ann)"`)
	check.Equal(t, "note", v.Note, "✓eve 3F2A1B")
	s := startServer(t)
	check.Equal(t, "own name", viewPresence(s.chat, check.Must(s.chat.Admit(strings.Repeat("a", 32), "Mia in HR"))).Self.Name, "Mia in HR")
}
