package verdict

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func stranger(n int) Peer {
	return Peer{ID: zre.ID{9, byte(n)}, Key: curve.Key{9}, IsReceiver: true}
}

func TestReceiversThatComeAndGoDoNotProlongAWait(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.both(2, Listed)
	for i := range 20 {
		s.now = s.now.Add(time.Second)
		s.Look(s.now, View{Peers: []Peer{stranger(i)}})
	}
	s.expect("sent 0, had 4")
	s.Pin(&s.wait)
	s.expect("sent 0, had 4")
}

func TestSubscribingAgainIsNotProgress(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.Pin(&s.wait)
	s.now = s.now.Add(idleTimeout / 2)
	s.join(2, bob)
	s.expectAfter(idleTimeout/2, "sent 0, had 2; bob has not confirmed a and 1 more")
}

func TestOneKeyDisplacesNoResultOfAnother(t *testing.T) {
	const files = 10_000
	s := newScene(t)
	for i := range files {
		s.note(0, fmt.Sprint(i), uint64(3+i), Published)
	}
	s.note(1, "a", 1, Offered, Failed, Closed)
	for i := range 200 {
		s.join(3, stranger(i))
		s.note(3, "", 0, Closed)
	}
	check.Equal(t, "departed rows", len(s.departed), maxDepartedCells/files)
	check.Equal(t, "ann is remembered", s.StatusOf(ann.Identity).HasSubscribed, true)
}

func TestAReceiverDepartsWhateverTheOrderOfItsConnections(t *testing.T) {
	table := NewTable(func(path string) Name { return Name{Group: path} })
	note := func(link uint64, group string, kind Kind) {
		table.Note(time.Unix(1, 0), &Fact{Kind: kind, Conn: Conn{link, true}, Client: bob.ID.String(), Path: group})
	}
	note(2, "A", Subscribed)
	note(2, "B", Subscribed)
	note(3, "A", Subscribed)
	note(3, "", Closed)
	note(1, "B", Subscribed)
	note(1, "", Closed)
	note(2, "", Closed)
	check.Equal(t, "departed rows", len(table.departed), 1)
}
