package content

import (
	"log/slog"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestFromMatchesClaimedNamesWithoutAuthentication(t *testing.T) {
	from := newFromList(nil, []string{"Ann", "3f2a1b", "00"}, slog.New(slog.DiscardHandler))
	for name, want := range map[string]bool{"Ann": true, "Ann ": true, "ann": false, "": false} {
		if got := from.matches(&zyre.Peer{Name: name}, curve.Key{}); got != want {
			t.Errorf("%q: %v", name, got)
		}
	}
	if !from.matches(&zyre.Peer{ID: zyre.ID{0x3f, 0x2a, 0x1b, 0x9c}}, curve.Key{}) {
		t.Error("the first digits of an ID")
	}
}

func TestFromMatchesTheKeyOfAListedName(t *testing.T) {
	cafe := curve.Listed{Key: curve.Key{1}, Name: "cafe"}
	other := curve.Listed{Key: curve.Key{2}, Name: "other"}
	guard := access.NewGuard(zyre.ID{}, curve.Key{}, access.OfKeyring([]curve.Listed{cafe, other}), nil)
	from := newFromList(guard, []string{"cafe"}, slog.New(slog.DiscardHandler))
	if !from.matches(&zyre.Peer{Name: "kitchen"}, cafe.Key) {
		t.Error("the owner of the name does not pass")
	}
	impostor := &zyre.Peer{Name: "cafe", ID: zyre.ID{0xca, 0xfe}}
	if from.matches(impostor, other.Key) {
		t.Error("a claim passes")
	}
	guard.SetPolicy(access.OfKeyring([]curve.Listed{other}))
	if from.matches(impostor, other.Key) {
		t.Error("a claim passes when the key is no longer listed")
	}
}
