package people

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// An openNode is a node without a roster or keyring.
type openNode struct{}

func (openNode) ID() zyre.ID                           { return zyre.ID{0xc0} }
func (openNode) Owners(string) ([]zyre.Identity, bool) { return nil, false }

// newDirectory returns a directory whose clock advances by a second with each reading.
func newDirectory() *Directory {
	var clock time.Time
	d := New(func() time.Time {
		clock = clock.Add(time.Second)
		return clock
	})
	d.SetNode(openNode{})
	return d
}

func TestNameMarks(t *testing.T) {
	marked := newDirectory()
	marked.NoteMember("ann")
	guest := model.Address{Guest: "1"}
	for _, tt := range []struct {
		who                 model.Who
		open, authenticated string
	}{
		{model.Who{Name: "ann"}, "ann", "~ann"},
		{model.Who{Name: "✓ann"}, "~✓ann", "~✓ann"},
		{model.Who{Name: "Ann", Member: "ann"}, "✓ann", "✓ann"},
		{model.Who{Name: "bob", Member: "ann"}, "bob (✓ann)", "~bob (✓ann)"},
		{model.Who{Address: guest, Name: "Mia", Host: "ann"}, "Mia (guest of ann)", "~Mia (guest of ~ann)"},
		{model.Who{Address: guest, Name: "Mia", Host: "✓ann"}, "Mia (guest of ~✓ann)", "~Mia (guest of ~✓ann)"},
		{model.Who{Address: guest, Name: "ann", Host: "bob", Member: "ann"}, "ann (guest of ✓ann)", "~ann (guest of ✓ann)"},
	} {
		open := newDirectory().Display(tt.who).String()
		authenticated := marked.Display(tt.who).String()
		if open != tt.open || authenticated != tt.authenticated {
			t.Errorf("%+v is %q and %q", tt.who, open, authenticated)
		}
	}
}

func TestAKeyWithManyIDsDisplacesOnlyItsOwnContacts(t *testing.T) {
	d := newDirectory()
	carol := zyre.ID{0xca}
	d.Enter(&Peer{ID: carol, Key: curve.Key{2}, IsPersistent: true})
	for i := range MaxContacts {
		d.Enter(&Peer{ID: zyre.ID{1, byte(i >> 8), byte(i)}, Key: curve.Key{1}, IsPersistent: true})
	}
	check.Equal(t, "contacts", len(d.Contacts()), MaxContacts)
	check.Equal(t, "carol is known", d.contacts[carol] != nil, true)
	check.Equal(t, "the key's first ID is known", d.contacts[zyre.ID{1}] != nil, false)
}

func TestOnlyOfflineContactsAreForgotten(t *testing.T) {
	d := newDirectory()
	bob := &Peer{ID: zyre.ID{0xb0}, Key: curve.Key{1}, NodeName: "bob", IsPersistent: true}
	d.Enter(bob)
	check.Equal(t, "forgotten while online", d.Forget(bob.ID) || d.ForgetAbsent(0), false)
	d.Exit(bob)
	_, isKnown := d.Host(bob.ID, bob.Key)
	check.Equal(t, "known while offline", isKnown, true)
	_, isKnown = d.Host(bob.ID, curve.Key{2})
	check.Equal(t, "known with another key", isKnown, false)
	check.Equal(t, "forgotten at the limit", d.ForgetAbsent(time.Second), false)
	check.Equal(t, "forgotten after it", d.ForgetAbsent(time.Second), true)
}

func TestAPeerDoesNotMakeAChatCompareTheNamesOfOthersAgain(t *testing.T) {
	d := newDirectory()
	for i := range 100 {
		d.Enter(&Peer{ID: zyre.ID{1, byte(i)}, NodeName: fmt.Sprint("user ", i)})
	}
	bob := &Peer{ID: zyre.ID{0xb0}, NodeName: "bob"}
	d.Enter(bob)
	d.Display(bob.Who())
	clear(d.lookalikes.keys)
	d.SetPresence(bob, "robert", nil)
	d.SetLocal([]model.Who{{Name: "ann"}})
	d.Display(bob.Who())
	check.Equal(t, "names whose skeletons were computed", len(d.lookalikes.keys), 2) // the host's and robert's
}

func TestTheCacheOfSkeletonsIsLimited(t *testing.T) {
	d := newDirectory()
	for i := range 2 * maxCachedTags {
		d.Display(model.Who{Name: fmt.Sprint(i)})
	}
	check.Equal(t, "the cache is limited", len(d.lookalikes.keys) <= maxCachedTags, true)
}
