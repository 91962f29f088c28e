//go:build interop

package interop

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/go-zeromq/zmq4"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestLargeFramesArriveWhole(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	for _, size := range []int{0, 1, 255, 256, 64 << 10, 1 << 20, 10 << 20} {
		want := pattern(size)
		f.send(whisper, nil, size)
		us.await(ctx, zyre.Whisper, f.id, saying(want))
		us.whisper(ctx, f.id, want)
		if h := f.next(ctx, whisper); len(h.rest) != 1 || !h.rest[0].is(want) {
			t.Errorf("%d bytes arrived as %d frames %.60v", size, len(h.rest), h.rest)
		}
	}
}

func TestAThousandFramesArriveInOrder(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	var frames [][]byte
	var theirs []any
	for i := range 1000 {
		frame := binary.BigEndian.AppendUint32(nil, uint32(i))[:i%5] // 0 to 4 bytes long
		frames, theirs = append(frames, frame), append(theirs, frame)
	}
	f.send(whisper, nil, theirs...)
	us.await(ctx, zyre.Whisper, f.id, saying(frames...))
	us.whisper(ctx, f.id, frames...)
	h := f.next(ctx, whisper)
	if len(h.rest) != len(frames) {
		t.Fatalf("%d frames arrived", len(h.rest))
	}
	for i, frame := range frames {
		if !h.rest[i].is(frame) {
			t.Fatalf("frame %d arrived as %x", i, h.rest[i].Content)
		}
	}
}

func TestNoFrameAtAllIsAccepted(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	f.send(whisper, nil)
	us.await(ctx, zyre.Whisper, f.id, saying())
	f.send(shout, shortString("CHAT"))
	us.await(ctx, zyre.Shout, f.id, inGroup("CHAT"), saying())
	us.whisper(ctx, f.id)
	if h := f.next(ctx, whisper); len(h.rest) != 1 || !h.rest[0].is(nil) {
		t.Errorf("a whisper without content has frames %v, not one empty one", h.rest)
	}
}

func TestAMailboxIsTakenOverByItsIdentity(t *testing.T) {
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	f.send(whisper, nil, []byte("from the first"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("from the first")))
	first := f.dealer

	f.connect(us.Endpoints()[0]) // the first mailbox stays open
	f.send(helloID, f.hello(0))
	if ev, _ := us.await(ctx, zyre.Exit, f.id); ev.Reason != zyre.ReasonReplaced {
		t.Errorf("EXIT of the first session has reason %q", ev.Reason)
	}
	us.await(ctx, zyre.Enter, f.id)
	if h := f.next(ctx, helloID); h.seq != 1 {
		t.Errorf("HELLO to the second session has sequence %d", h.seq)
	}
	f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == first })
	f.do("close", "socket", first)

	f.send(whisper, nil, []byte("from the second"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("from the second")))
	us.refute(zyre.Exit, f.id)
}

func TestASessionContinuesOverANewConnection(t *testing.T) {
	// libzmq reconnects like this after an idle connection broke, as it doesn't know about
	// sessions. The session continues, as it does in C.
	us, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	f.send(whisper, nil, []byte("from the first"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("from the first")))
	first, seq := f.dealer, f.seq
	f.connect(us.Endpoints()[0])
	f.seq = seq
	f.send(whisper, nil, []byte("from the second"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("from the second")))
	f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == first })
	f.do("close", "socket", first)
	f.send(whisper, nil, []byte("still there"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("still there")))
	us.refute(zyre.Exit, f.id)
}

func TestLibzmqReconnectsToARestartedNode(t *testing.T) {
	first, f := meet(t, plainID, zyre.Config{})
	ctx := within(t, stepTimeout)
	port := portOf(t, first.Endpoints()[0])
	first.close()
	f.next(ctx, goodbye)
	f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == f.dealer })
	f.await(ctx, "ready", func(e *programEvent) bool { return e.Socket == f.dealer }) // the first time

	us := startOurs(t, zyre.Config{Listen: port})
	f.await(ctx, "ready", func(e *programEvent) bool { return e.Socket == f.dealer }) // the reconnection
	f.sendAs(2, whisper, nil, []byte("to the node that was"))                         // unknown, so it is ignored
	f.seq = 0
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, f.id)
	f.next(ctx, helloID)
	f.send(whisper, nil, []byte("to the node that is"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("to the node that is")))
	us.refute(zyre.Whisper, f.id)
	us.refute(zyre.Exit, f.id)
}

// heartbeats makes libzmq send PING ten times a second, and close a connection after half a
// second without traffic.
var heartbeats = map[string]int{
	"HEARTBEAT_IVL": 100, "HEARTBEAT_TIMEOUT": 500, "HEARTBEAT_TTL": 1000, "RECONNECT_IVL": -1,
}

func TestZMTPPingsOfLibzmqAreAnswered(t *testing.T) {
	f, us := startFake(t, plainID), startOurs(t, zyre.Config{})
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0], "options", heartbeats)
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, f.id)
	f.refuteFor(2*time.Second, "disconnected")
	f.send(whisper, nil, []byte("on the same connection"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("on the same connection")))
}

func TestZMTPPingsThatNobodyAnswersEndTheConnection(t *testing.T) {
	// This validates the previous test: zmq4's own ROUTER doesn't answer PING.
	f := startFake(t, plainID)
	ctx := within(t, stepTimeout)
	deaf := zmq4.NewRouter(ctx)
	defer deaf.Close()
	if err := deaf.Listen("tcp://" + here.addr() + ":0"); err != nil {
		t.Fatal(err)
	}
	f.connect("tcp://"+deaf.Addr().String(), "options", heartbeats)
	f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == f.dealer })
}
