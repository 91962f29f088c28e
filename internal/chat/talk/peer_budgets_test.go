package talk

import (
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestDownloadsAreChargedToTheirKey(t *testing.T) {
	f := newFixture(t)
	twinID := zyre.ID{0xb1}
	f.enter(bobID, "bob", version).Key = curve.Key{1}
	f.enter(twinID, "bob", version).Key = curve.Key{1}
	f.enter(carolID, "carol", version).Key = curve.Key{2}
	check.Equal(t, "his second node", f.budgetOf(twinID), f.budgetOf(bobID))
	check.Equal(t, "carol shares bob's budget", f.budgetOf(carolID) == f.budgetOf(bobID), false)
	check.Equal(t, "an offline sender", f.budgetOf(zyre.ID{1}), attachments.Budget{})
}

func TestAPeerCannotSuppressOtherNotices(t *testing.T) {
	f := newFixture(t)
	for i := range 2 * maxTopics {
		f.noticeOnce(strconv.Itoa(i), "A clock is wrong.")
	}
	check.Equal(t, "notices of one kind", len(f.take(Notice)), maxTopics)
	f.noticeOnce("box", "Cannot store a whisper.")
	check.Equal(t, "notices of another kind", len(f.take(Notice)), 1)
}

func TestQueuedFramesApplyBackpressure(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob")
	f.handle(&zyre.Event{Kind: zyre.Shout, Peer: bobID, Group: "other", Frames: [][]byte{make([]byte, maxQueuedBytes)}})
	check.Equal(t, "full", f.events.isFull(), true)
	f.events.Take()
	check.Equal(t, "full after Take", f.events.isFull(), false)
}

func TestAGuestOfAPeerIsListedOnce(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	f.receive(bobID, packet{Presence: &presence{Guests: []people.Guest{{ID: miaID, Name: "Mia"}, {ID: miaID, Name: "Tom"}}}})
	check.Equal(t, "guests", len(bob.Guests()), 1)
}
