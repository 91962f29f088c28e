package rollout

import (
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestANameInAKeyringMeansItsKeys(t *testing.T) {
	policy := access.OfKeyring([]curve.Listed{{Key: curve.Key{1}, Name: "lamp"}, {Key: curve.Key{2}, Name: "lamp"}, {Key: curve.Key{3}}})
	devices, err := resolve(policy, []string{"lamp", "lamp"})
	if err != nil || len(devices) != 1 {
		t.Fatalf("got %v, %v", devices, err)
	}
	if !devices[0].is(&zyre.Peer{Name: "kitchen"}, curve.Key{2}) || devices[0].is(&zyre.Peer{Name: "lamp"}, curve.Key{3}) {
		t.Error("the claim has decided, and not the key")
	}
	if _, err := resolve(policy, []string{"door"}); err == nil {
		t.Error("a name without a key is accepted")
	}
}

func TestTheFirstDigitsOfAnIDAreNoName(t *testing.T) {
	p := &zyre.Peer{ID: zyre.ID{0x10, 0x04}, Name: "other"}
	digits := device{name: "1004"}
	whole := device{name: p.ID.String()}
	if digits.is(p, curve.Key{}) || !whole.is(p, curve.Key{}) {
		t.Error("want only the whole ID to match")
	}
}

func TestOnlyARestartedReceiverReplacesOneThatHasGone(t *testing.T) {
	start := time.Now()
	file := hooks.File{Name: "fw"}
	lamp := func(met time.Duration, is state) *follower {
		f := &follower{part: Runs, isHere: true, met: start.Add(met), peer: zyre.Peer{Name: "lamp", State: zyre.Ready}}
		f.spoke = f.met.Add(time.Second)
		f.results = map[hooks.File]result{file: {State: is}}
		f.want([]hooks.File{file})
		return f
	}
	for name, tc := range map[string]struct {
		change func(old, next *follower)
		want   bool
	}{
		"left":            {func(old, next *follower) {}, true},
		"lost its power":  {func(old, next *follower) { old.isHere, old.peer.State = true, zyre.Silent }, true},
		"still answers":   {func(old, next *follower) { old.isHere = true }, false},
		"ran beside it":   {func(old, next *follower) { old.spoke = next.spoke }, false},
		"has no command":  {func(old, next *follower) { next.part = Stores }, false},
		"another member":  {func(old, next *follower) { next.member = "door" }, false},
		"hides a failure": {func(old, next *follower) { old.counts = map[state]int{failed: 1} }, false},
	} {
		old := lamp(0, waiting)
		old.isHere = false
		next := lamp(time.Minute, waiting)
		tc.change(old, next)
		if got := old.isReplacedBy(next); got != tc.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
