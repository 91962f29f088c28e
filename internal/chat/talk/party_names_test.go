package talk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

// newPartyFixture returns a fixture in a roster with the member carol, who has never connected. It knows
// bob, and the guest Mia.
func newPartyFixture(t *testing.T) (_ *fixture, carolKey curve.Key) {
	f := newFixture(t)
	cfg := meshtest.NewRoster(t, "", "ann", "carol").Config("ann")
	cfg.ID = f.node.ID()
	cfg.Interface = "lo"
	cfg.BeaconPort = -1
	f.must(f.node.Close(t.Context()))
	var err error
	f.node, err = zyre.Start(t.Context(), cfg)
	f.must(err)
	f.people.Restore([]*people.Contact{{Node: bobID, Name: "bob"}})
	f.admit(miaID, "Mia")
	owners, _ := f.node.Owners("carol")
	return f, owners[0].Key
}

// receiveWith stores a message from bob to the host and a third person.
func (f *fixture) receiveWith(third participant) {
	f.t.Helper()
	r := f.whisperRecord(fmt.Sprint(third))
	e := f.history.NewEntry(r, 0)
	e.FromAuthor = true
	e.SetParty([]participant{{Address: r.From}, {Address: r.To}, third})
	f.must(f.deliverLocally(e))
}

func (f *fixture) wantParty(names string, third Address) {
	f.t.Helper()
	_, party, err := f.host.FindParty(strings.Split(names, ","))
	f.must(err)
	if !slices.ContainsFunc(party.Others, func(w Who) bool { return w.Address == third }) {
		f.t.Errorf("%s means %v, want %v among them", names, party.Others, third)
	}
}

func (f *fixture) wantNoParty(names, reason string) {
	f.t.Helper()
	_, party, err := f.host.FindParty(strings.Split(names, ","))
	if err == nil || !strings.Contains(err.Error(), reason) {
		f.t.Errorf("%s means %v, %v; want an error with %q", names, party, err, reason)
	}
}

func TestAMembersNameMeansOnlyItsKeyInAReply(t *testing.T) {
	t.Parallel()
	f, carolKey := newPartyFixture(t)
	f.receiveWith(participant{Node: bobID, Guest: tomID, Name: "carol"})
	f.receiveWith(participant{Node: zyre.ID{0xd0}, Name: "carol", Key: curve.Key{1}})
	f.receiveWith(participant{Node: carolID, Guest: tomID, Name: "carol", Key: carolKey})
	f.wantNoParty("bob,carol", `the member "carol" is not online`)
	f.wantNoParty("bob,CAROL", "is not online")

	f.receiveWith(participant{Node: carolID, Name: "laptop", Key: carolKey})
	f.receiveWith(participant{Node: zyre.ID{0xd1}, Name: "carol", Key: curve.Key{2}})
	f.wantParty("bob,carol,ann", Address{Node: carolID})
}

func TestAnAmbiguousNameMeansNobodyInAReply(t *testing.T) {
	f, _ := newPartyFixture(t)
	zoe := Address{Node: zyre.ID{0xd0}}
	f.receiveWith(participant{Address: zoe, Name: "zoe"})
	f.wantParty("bob,Zoe", zoe)
	f.receiveWith(participant{Node: zyre.ID{0xd1}, Name: "zoe"})
	f.wantNoParty("bob,zoe", "match 2 conversations")

	f.receiveWith(participant{Node: zyre.ID{0xd2}, Name: zoe.ID()})
	f.admit(strings.Repeat("e", model.GuestDigits), zoe.ID())
	f.wantParty("bob,"+zoe.ID(), zoe)

	// A name that spells the start of another online person's ID is ambiguous.
	f.admit(tomID, "aaaa")
	for _, guest := range f.guests {
		_, stop := guest.Watch()
		defer stop()
	}
	f.receiveWith(participant{Node: zyre.ID{0xd3}, Name: "aaaa"})
	f.wantNoParty("bob,aaaa", "matches 2 peers")
}
