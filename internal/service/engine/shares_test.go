package engine

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// crowd is an instance of the service "s", with one honest caller and eight nodes of a guest.
type crowd struct {
	*Engine
	offer *Offer
	sent  int
}

const guestNodes = 8

var honest = zre.ID{guestNodes}

func newCrowd(limits Limits) *crowd {
	c := &crowd{Engine: New(Config{ID: zre.ID{99}, Limits: limits})}
	c.offer = c.Serve("s", 0, 0)
	for node := range byte(guestNodes) {
		c.Entered(zre.ID{node}, fairshare.Owner("guest"))
	}
	c.Entered(honest, fairshare.Owner("ann"))
	return c
}

// call delivers a CALL. It returns the run if that has begun, and whether the call was refused.
func (c *crowd) call(from zre.ID, key string, body []byte) (begun *Run, isBusy bool) {
	c.sent++
	head := wire.AppendFirst(nil, Magic, "CALL", fmt.Sprint(c.sent), "s")
	if key != "" {
		head = wire.AppendLine(head, "key", fmt.Sprintf("%016s", key))
	}
	c.Receive(0, from, wire.AppendBody(head, body))
	fx := c.Effects()
	if len(fx.Begin) > 0 {
		begun = fx.Begin[0]
	}
	return begun, len(fx.Replies) > 0 && bytes.HasPrefix(fx.Replies[0].Data, []byte(Magic+" BUSY"))
}

// flood makes calls from all nodes of the guest. It returns the runs that have begun, and the number
// of calls that were accepted.
func (c *crowd) flood(calls int, body []byte) (begun []*Run, accepted int) {
	for i := range calls {
		r, isBusy := c.call(zre.ID{byte(i % guestNodes)}, "", body)
		if r != nil {
			begun = append(begun, r)
		}
		if !isBusy {
			accepted++
		}
	}
	return begun, accepted
}

// complete ends a run, and sends its answers.
func (c *crowd) complete(r *Run, answer []byte) {
	for _, a := range c.Finish(0, r, answer, nil) {
		c.Sent(a)
	}
}

func TestTheNodesOfOneKeyLeaveRoomInTheQueue(t *testing.T) {
	for name, test := range map[string]struct {
		limits   Limits
		size     int
		accepted int
	}{
		"slots": {Limits{}, 0, (64 + 1024) / 4 * 3},
		"bytes": {Limits{WaitingBytes: 4000}, 100, 64 + 30},
	} {
		c := newCrowd(test.limits)
		body := make([]byte, test.size)
		begun, accepted := c.flood(2000, body)
		if len(begun) != 64 || accepted != test.accepted {
			t.Errorf("%s: %d calls run and %d are accepted, want 64 and %d", name, len(begun), accepted, test.accepted)
		}
		if _, isBusy := c.call(honest, "", body); isBusy {
			t.Errorf("%s: another key is refused", name)
		}
	}
}

func TestOneHostCanUseAllHandlersOfAWorker(t *testing.T) {
	c := newCrowd(Limits{Parallel: guestNodes, Waiting: -1})
	if begun, _ := c.flood(guestNodes, nil); len(begun) != guestNodes {
		t.Errorf("%d calls run", len(begun))
	}
}

func TestAnUnguardedOfferKeepsHandlersForOthers(t *testing.T) {
	for size, want := range map[int]int{0: 48, 4 << 20: 12} {
		c := newCrowd(Limits{})
		c.offer.Unguarded = true
		body := make([]byte, size)
		begun, _ := c.flood(want+2, body)
		if len(begun) != want {
			t.Fatalf("%d calls of %d bytes run, want %d", len(begun), size, want)
		}
		r, _ := c.call(honest, "", body)
		if r == nil {
			t.Fatalf("a call of %d bytes waits for those of another key", size)
		}
		c.complete(r, nil)
		c.complete(begun[0], nil)
		if n := len(c.Effects().Begin); n != 1 {
			t.Errorf("%d queued calls of %d bytes replace one that has finished", n, size)
		}
	}
}

func TestAFloodOfKeysEvictsOnlyItsOwn(t *testing.T) {
	for name, limits := range map[string]Limits{"keys": {Keys: 10}, "bytes": {KeyBytes: 60}} {
		c := newCrowd(limits)
		r, _ := c.call(honest, "payment", nil)
		c.complete(r, []byte("stored"))
		for i := range 100 {
			r, _ := c.call(zre.ID{byte(i % guestNodes)}, fmt.Sprint(i), nil)
			c.complete(r, []byte("filler"))
		}
		if kept := c.keys[r.slot]; kept == nil || string(kept.result) != "stored" {
			t.Errorf("%s: the response for another caller's key is lost", name)
		}
		if len(c.kept) > c.cfg.Limits.Keys || c.keptBytes.Total() > c.cfg.Limits.KeyBytes {
			t.Errorf("%s: %d responses of %d bytes are stored", name, len(c.kept), c.keptBytes.Total())
		}
	}
}

// A voter of a lease has one handler, and anyone may ask it for its state.
func TestAnUnreadShortAnswerBlocksNoHandler(t *testing.T) {
	c := newCrowd(Limits{Parallel: 1})
	c.unsentBytes = 2 * c.cfg.Limits.WaitingBytes // of other endpoints
	begun, _ := c.flood(1, nil)
	c.Finish(0, begun[0], []byte("short"), nil)
	if r, _ := c.call(honest, "", nil); r == nil {
		t.Error("the next call waits until the guest reads its answer")
	}
}

func TestAKeyWithoutItsResponseStillCountsForItsOwner(t *testing.T) {
	const maxKeys = 10
	c := newCrowd(Limits{Keys: maxKeys, KeyBytes: 20})
	store := func(from zre.ID, key string) *Run {
		r, _ := c.call(from, key, nil)
		c.complete(r, []byte("answer"))
		return r
	}
	want := []string{store(honest, "payment").slot}
	var flood []string
	for i := range 100 {
		flood = append(flood, store(zre.ID{byte(i % guestNodes)}, fmt.Sprint(i)).slot)
	}
	want = append(want, flood[len(flood)-(maxKeys-1):]...)
	for _, slot := range want {
		if c.keys[slot] == nil {
			t.Errorf("key %q is lost, although the guest has older ones", slot)
		}
	}
}
