package letters_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// holderAfterNamesake starts a second inbox with bob's name, and returns the ID that ann's box has for
// the name three seconds later, and that of the new node.
func holderAfterNamesake(t *testing.T, lan *zyretest.LAN, ann, bob *office) (holder, namesake zyre.ID) {
	twin := meshtest.AddNamesake(lan, "twin", bob.Host)
	boxOn(t, twin, new(atomic.Int32))
	time.Sleep(3 * time.Second)
	holder, _, err := letters.Find(ann.path(), "bob")
	if err != nil {
		t.Fatal(err)
	}
	return holder, twin.ID()
}

func TestANamePassesOnSoonAfterAPowerCut(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		bob.takes("inbox")
		time.Sleep(time.Minute)
		bob.PowerOff()
		if holder, namesake := holderAfterNamesake(t, lan, ann, bob); holder != namesake {
			t.Errorf("bob is %v, want the new node %v", holder, namesake)
		}
	})
}

func TestANameStaysWithAHolderThatAnswers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		bob.takes("inbox")
		time.Sleep(time.Minute)
		holder, namesake := holderAfterNamesake(t, lan, ann, bob)
		if holder != bob.ID() {
			t.Errorf("bob is %v, want the first node %v", holder, bob.ID())
		}
		ann.wantLog(namesake.String())
	})
}
