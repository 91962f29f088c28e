package patterns

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An observer sees all messages of a node without taking them from the application.
func TestEspresso(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{Groups: []string{"CHAT"}})
	passed := make(chan zyre.Message, 1)
	defer node.Observe(zyre.Observer{Message: func(m zyre.Message) { passed <- m }})()
	other := zyretest.Start(t, zyre.Config{}, node)
	check.NoError(t, other.Shout(t.Context(), "CHAT", []byte("hello")))
	want(t, (<-passed).Group, "CHAT")
	want(t, string(await(t.Context(), t, node, zyre.Shout).Frames[0]), "hello")
}

// A member that joins late gets the last value of each key.
func TestLastValueCaching(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		_, ann := addHost(t, lan, "ann")
		_, bob := addHost(t, lan, "bob")
		prices, err := shared.Open(ctx, ann, "prices", shared.Options{})
		check.NoError(t, err)
		defer prices.Close(ctx)
		check.NoError(t, prices.Set(ctx, "tea", []byte("3")))
		check.NoError(t, prices.Set(ctx, "tea", []byte("4")))
		late, err := shared.Open(ctx, bob, "prices", shared.Options{})
		check.NoError(t, err)
		defer late.Close(ctx)
		tea, _ := late.Get("tea")
		want(t, string(tea.Value), "4")
	})
}

// A member that falls behind misses messages instead of delaying the others, and the sender
// learns of it.
func TestSuicidalSnail(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{Limits: zyre.Limits{QueueMsgs: 10}})
	snail := zyretest.Start(t, zyre.Config{Groups: []string{"PRICES"}, Limits: zyre.Limits{EventMsgs: 10}}, node)
	for { // snail never calls Recv
		missed, err := node.TryShout("PRICES", make([]byte, 10_000))
		check.NoError(t, err)
		if len(missed) > 0 {
			want(t, missed[0], snail.ID())
			return
		}
	}
}

// A fast receiver gets all waiting events with one call.
func TestBlackBox(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	other := zyretest.Start(t, zyre.Config{}, node)
	for range 1000 {
		check.NoError(t, other.Whisper(t.Context(), node.ID(), []byte("tick")))
	}
	buf := make([]zyre.Event, 256)
	for whispers := 0; whispers < 1000; {
		n, err := node.RecvBatch(t.Context(), buf)
		check.NoError(t, err)
		for _, ev := range buf[:n] {
			if ev.Kind == zyre.Whisper {
				whispers++
			}
		}
	}
}

// All members share the same state, and each of them may change it.
func TestClone(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		_, ann := addHost(t, lan, "ann")
		_, bob := addHost(t, lan, "bob")
		var maps []*shared.Map
		for _, member := range []*service.Mesh{ann, bob} {
			lobby, err := shared.Open(ctx, member, "lobby", shared.Options{})
			check.NoError(t, err)
			defer lobby.Close(ctx)
			maps = append(maps, lobby)
		}
		check.NoError(t, maps[0].Set(ctx, "a1", []byte("red")))
		check.NoError(t, maps[1].Set(ctx, "b2", []byte("blue"), shared.TTL(time.Minute)))
		for _, lobby := range maps {
			zyretest.Wait(t, func() bool {
				_, a1 := lobby.Get("a1")
				_, b2 := lobby.Get("b2")
				return a1 && b2
			}, "a change does not arrive")
		}
	})
}
