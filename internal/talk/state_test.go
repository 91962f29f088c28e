package talk

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestInvalidPartsOfAProfileAreSkipped(t *testing.T) {
	f := newFixture(t)
	f.joined = nil
	f.applyProfile(profile{
		Rooms:    []string{"", longText[:256], longText[:255]},
		Contacts: []*contact{nil, {Who: Who{Member: "bob"}}},
		Guests:   []guestInfo{{ID: ""}, {ID: miaID}},
	}, new(zyre.Config))
	if len(f.joined) != 1 || len(f.contacts) != 1 || len(f.guests) != 1 || !f.hasAuthenticatedNames {
		t.Errorf("rooms %q, contacts %v, guests %v", f.joined, f.contacts, f.guests)
	}
}
