package web

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
)

func TestNamesHaveTheMarksOfTheTerminal(t *testing.T) {
	guest := talk.Address{Guest: "1"}
	for _, c := range []struct {
		who    talk.Who
		note   string
		proved bool
	}{
		{talk.Who{Name: "ann"}, "", false},
		{talk.Who{Name: "ann", Member: "ann"}, "", true},
		{talk.Who{Name: "laptop", Member: "ann", Doubtful: true}, "✓ann", false},
		{talk.Who{Name: "x (✓ann)", Doubtful: true}, "", false},
		{talk.Who{Address: guest, Name: "Mia", Host: "ann"}, "guest of ann", false},
		{talk.Who{Address: guest, Name: "ann", Host: "pc", Member: "ann", Doubtful: true}, "guest of ✓ann", false},
		{talk.Who{Address: guest, Name: "Mia", Host: "✓ann"}, "guest of ~✓ann", false},
	} {
		if v := viewWho(c.who); v.Note != c.note || v.Proved != c.proved || v.Doubtful != c.who.Doubtful {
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
