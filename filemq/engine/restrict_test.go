package engine

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// An early announcement would let a client download the pieces of a withheld file.
func TestAWithheldFileIsNotAnnouncedEarly(t *testing.T) {
	s := NewServer(ServerConfig{Pieces: 7000, PiecesFrom: 100})
	s.Options.MaySend = func(_ string, key curve.Key, _, _ string) bool { return key == curve.Key{honestKey} }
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

func TestATickResumesOnlyTheNamedClients(t *testing.T) {
	s := NewServer(ServerConfig{})
	var asked []string
	gate := &s.Options
	gate.MaySend = func(client string, _ curve.Key, _, _ string) bool {
		asked = append(asked, client)
		return false
	}
	s.Step(0, &Changed{Entries: []Entry{{Path: "/fw", Size: 100, SHA256: [32]byte{1}}}}, new(Effects))
	for i, name := range []string{"a", "b"} {
		connectAs(s, Link(i+1), honestKey, subscriptionWithCache("/", 0), wire.Msg{Kind: wire.NOM, Credit: 1000})
		s.Step(0, &Wrote{Link: Link(i + 1), Bytes: s.clients[i].queued}, new(Effects))
		s.clients[i].clientName = name
	}
	asked = nil
	gate.Resumes = []string{"b"}
	s.Step(0, &Tick{}, new(Effects))
	if !slices.Equal(slices.Compact(asked), gate.Resumes) {
		t.Errorf("the server asked about %q", asked)
	}
}
