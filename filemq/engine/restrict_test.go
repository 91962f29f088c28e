package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/sendgate"
)

// An early announcement would let a client download the pieces of a withheld file.
func TestAWithheldFileIsNotAnnouncedEarly(t *testing.T) {
	s := NewServer(ServerConfig{Pieces: 7000, PiecesFrom: 100})
	*sendgate.Of(s) = func(_ string, key curve.Key, _, _ string) bool { return key == curve.Key{honestKey} }
	subscription := subscriptionWithCache("/", 0)
	subscription.Options.Add(optionPieces, piecesEarly)
	connectAs(s, 1, honestKey, subscription)
	connectAs(s, 2, guestKey, subscription)
	fx := new(Effects)
	s.Step(0, &Early{Entry: Entry{Path: "/fw", Size: 100}}, fx)
	if len(fx.Sends) != 1 || fx.Sends[0].Link != 1 {
		t.Errorf("the server sent %v, want one announcement on link 1", fx.Sends)
	}
}
