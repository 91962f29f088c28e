package talk

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestInvalidPartsOfAProfileAreSkipped(t *testing.T) {
	f := newFixture(t)
	f.joined = nil
	f.applyProfile(profile{
		Rooms:    []string{"", longText[:256], longText[:255]},
		Contacts: []*people.Contact{nil, {Who: Who{Member: "bob"}}},
		Guests:   []people.Guest{{ID: ""}, {ID: miaID}},
	}, new(zyre.Config))
	if len(f.joined) != 1 || len(f.people.Contacts()) != 1 || len(f.guests) != 1 || !f.forDisplay(Who{Name: "carol"}).Doubtful {
		t.Errorf("rooms %q, contacts %v, guests %v", f.joined, f.people.Contacts(), f.guests)
	}
}
