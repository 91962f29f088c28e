//go:build interop

package interop

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestWrongSequenceDisconnectsThePeer(t *testing.T) {
	for name, wrong := range map[string]uint16{"a gap": 3, "a repetition": 1, "zero": 0} {
		t.Run(name, func(t *testing.T) {
			us, f := meet(t, plainID, zyre.Config{})
			f.sendAs(wrong, whisper, nil, []byte("lost before me"))
			ctx := within(t, stepTimeout)
			if ev, _ := us.await(ctx, zyre.Exit, f.id); ev.Reason != zyre.ReasonSequence {
				t.Errorf("EXIT has reason %q", ev.Reason)
			}
			us.refute(zyre.Whisper, f.id)

			// The peer may start again.
			f.connect(us.Endpoints()[0])
			f.send(helloID, f.hello(0))
			us.await(ctx, zyre.Enter, f.id)
			if h := f.next(ctx, helloID); h.seq != 1 {
				t.Errorf("our second HELLO has sequence %d", h.seq)
			}
		})
	}
}

func TestHelloWithAnotherSequenceIsRefused(t *testing.T) {
	f, us := startFake(t, plainID), startOurs(t, zyre.Config{})
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0])
	f.sendAs(7, helloID, f.hello(0))
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, f.id)
	us.refute(zyre.Enter, f.id)
}

func TestWrongStatusIsTolerated(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	for i, status := range []byte{1, 200, 200, 0, 255} {
		group := string(rune('A' + i))
		f.send(join, change(group, status))
		us.await(ctx, zyre.Join, f.id, inGroup(group))
	}
	us.refute(zyre.Exit, f.id)
}

func TestExtensionsAreCountedAndBreakNothing(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{Groups: []string{"CHAT"}})
	ctx := within(t, stepTimeout)
	vote := append(shortString("CHAT"), shortString(f.id.String())...)
	f.send(join, change("CHAT", 1))
	f.send(elect, vote)
	f.send(leader, vote)
	f.send(99, []byte("from the future"))
	f.send(99, nil, []byte("a frame"), []byte("another"))
	f.send(elect, []byte("\x04CHAT\x05NOID!"))
	f.send(whisper, nil, []byte("in sequence"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("in sequence")))
	us.refute(zyre.Exit, f.id)
}

func TestGoodbyeDisconnectsThePeerImmediately(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	began := time.Now()
	f.send(goodbye, nil)
	ev, at := us.await(within(t, stepTimeout), zyre.Exit, f.id)
	if ev.Reason != zyre.ReasonGoodbye || at.Sub(began) > gracefulExitTimeout {
		t.Errorf("EXIT with reason %q after %v", ev.Reason, at.Sub(began))
	}
}

func TestPingIsAnswered(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	for want := range uint16(3) { // after our HELLO and first PING
		f.send(ping, nil)
		if h := f.next(ctx, pingOK); h.seq != want+3 || len(h.body)+len(h.rest) != 0 {
			t.Errorf("PING-OK is %+v", h)
		}
	}
	us.refute(zyre.Exit, f.id)
}

func TestAQuietPeerIsPingedAndRecovers(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{Evasive: 200 * time.Millisecond, Expired: 20 * time.Second})
	ctx := within(t, stepTimeout)
	f.next(ctx, ping)
	us.await(ctx, zyre.Evasive, f.id)
	us.await(ctx, zyre.Silent, f.id)
	f.send(pingOK, nil)
	f.next(ctx, ping)
	us.await(ctx, zyre.Evasive, f.id) // the peer had recovered in between
	us.refute(zyre.Exit, f.id)
}

func TestAPeerThatNeverAnswersExpires(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{Evasive: 200 * time.Millisecond, Expired: time.Second})
	began := time.Now()
	ev, at := us.await(within(t, stepTimeout), zyre.Exit, f.id)
	if ev.Reason != zyre.ReasonExpired || at.Sub(began) > 10*time.Second { // the default would be 30 s

		t.Errorf("EXIT with reason %q after %v", ev.Reason, at.Sub(began))
	}
}

func TestForeignSequencesWrap(t *testing.T) {
	// C and NetMQ count to 65535, pyre and zyre.js to 65534.
	for name, modulus := range map[string]int{"after 65535": 65536, "after 65534": 65535} {
		t.Run(name, func(t *testing.T) {
			us, f := meet(t, plainID, zyre.Config{})
			ctx := within(t, stepTimeout)
			result := us.tally(f.id, 2*manyMessages)
			f.do("flood", "socket", f.dealer, "sequence", 2, "modulus", modulus,
				"count", 2*manyMessages, "size", bulkSize)
			us.awaitTally(ctx, result)
			us.refute(zyre.Exit, f.id)
		})
	}
}
