package talk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAGuestCannotTakeALookalikeName(t *testing.T) {
	f := newFixture(t)
	f.admit(miaID, "Ian")
	f.admit(fmt.Sprintf("%032x", 1), "نگار")
	tom := f.admit(tomID, "Tom")
	for name, isFree := range map[string]bool{
		"ian": false, "lan": false, "Іan": false, "аnn": false, "ＡＮＮ": false, "نگار\u200c": false,
		"Jan": true, "Iän": true, "anne": true, "TOM": true,
	} {
		check.Equal(t, name+" is free", tom.Rename(name) == nil, isFree)
	}
}

func TestLookalikesGetDistinctTags(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tags := func() string {
		var all []string
		for _, id := range []zyre.ID{bobID, {0xb0, 0, 0, 0x01}, carolID} {
			if p := f.peers[id]; p != nil {
				all = append(all, f.forDisplay(p.Who()).Tag)
			}
		}
		return strings.Join(all, ",")
	}
	f.enter(bobID, "bob")
	check.Equal(t, "alone", tags(), "")
	f.enter(carolID, "bоb")
	check.Equal(t, "Cyrillic twin", tags(), "B00000,CA0000")
	f.enter(zyre.ID{0xb0, 0, 0, 0x01}, "Bob")
	check.Equal(t, "similar ID", tags(), "B0000000,B0000001,CA0000")
	f.handle(&zyre.Event{Kind: zyre.Exit, Peer: bobID})
	f.handle(&zyre.Event{Kind: zyre.Exit, Peer: carolID})
	check.Equal(t, "alone again", tags(), "")
	check.Equal(t, "namesake of the host", f.forDisplay(Who{Node: bobID, Name: "ann"}).Tag, "B00000")
}

func TestACopiedGuestIsDistinguishedByItsNode(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.enter(bobID, "ann", version)
	f.receive(bobID, packet{Presence: &presence{Name: "ann", Guests: []people.Guest{{ID: miaID, Name: "Mia"}}}})
	check.Equal(t, "tag", mia.Self().Tag, strings.ToUpper(miaID)+"@C")
}

func TestANameOrGuestCannotInterceptWhispersToAnID(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	mia.Watch()
	f.admit(tomID, "AAAAAA").Watch()
	if _, err := f.host.Find("AAAAAA"); err == nil || !strings.Contains(err.Error(), miaID) {
		t.Errorf("a name that spells an ID: %v", err)
	}
	id := f.node.ID().String()
	f.admit(strings.ToLower(id), "Eve").Watch()
	if found, err := mia.Find(id); err != nil || found[0].Name != "ann" {
		t.Errorf("a guest with the ID of a node: %v, %v", found, err)
	}
}
