package talk

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestNameMarks(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	guest := Address{Guest: "1"}
	for _, tt := range []struct {
		who                 Who
		open, authenticated string
	}{
		{Who{Name: "ann"}, "ann", "~ann"},
		{Who{Name: "✓ann"}, "~✓ann", "~✓ann"},
		{Who{Name: "Ann", Member: "ann"}, "✓ann", "✓ann"},
		{Who{Name: "bob", Member: "ann"}, "bob (✓ann)", "~bob (✓ann)"},
		{Who{Address: guest, Name: "Mia", Host: "ann"}, "Mia (guest of ann)", "~Mia (guest of ~ann)"},
		{Who{Address: guest, Name: "Mia", Host: "✓ann"}, "Mia (guest of ~✓ann)", "~Mia (guest of ~✓ann)"},
		{Who{Address: guest, Name: "ann", Host: "bob", Member: "ann"}, "ann (guest of ✓ann)", "~ann (guest of ✓ann)"},
	} {
		open := (&Chat{node: node}).forDisplay(tt.who).String()
		authenticated := (&Chat{node: node, hasAuthenticatedNames: true}).forDisplay(tt.who).String()
		if open != tt.open || authenticated != tt.authenticated {
			t.Errorf("%+v is %q and %q", tt.who, open, authenticated)
		}
	}
}
