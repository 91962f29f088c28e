package zyre

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// batchOf returns whispers numbered from first. One in a hundred has no short frame.
func batchOf(first uint64, n int) [][][]byte {
	batch := make([][][]byte, n)
	for i := range batch {
		number := first + uint64(i)
		batch[i] = [][]byte{numbered(number, 8+int(number%200))}
		switch number % 400 {
		case 100:
			batch[i][0] = numbered(number, 300)
		case 200:
			batch[i] = append(batch[i], []byte("second"))
		case 300:
			batch[i][0] = numbered(number, 20_000)
		}
	}
	return batch
}

// The messages of batches of any size arrive in order, even when the sequence number wraps, and
// however they are received.
func TestWhisperBatchMatchesIndividualWhispers(t *testing.T) {
	for name, receive := range map[string]func(t *testing.T, n *Node, see func(*Event) bool){
		"RecvBatch": byBatch, "Borrow": byBorrow, "all ways": byAllWays,
	} {
		t.Run(name, func(t *testing.T) {
			alice, bob := pair(t, loopbackConfig(t))
			count := long.Pick(20_000, 150_000)
			go func() {
				for sent, size := 0, 1; sent < count; size = size*5%1999 + 1 {
					k, err := alice.WhisperBatch(t.Context(), bob.ID(), batchOf(uint64(sent), min(size, count-sent))...)
					if sent += k; err != nil {
						t.Errorf("after %d: %v", sent, err)
						return
					}
				}
			}()
			next := uint64(0)
			receive(t, bob, func(ev *Event) bool {
				if ev.Kind != Whisper {
					return ev.Kind != Exit
				}
				want := batchOf(next, 1)[0]
				if len(ev.Frames) != len(want) || !bytes.Equal(ev.Frames[0], want[0]) || ev.Peer != alice.ID() || ev.Name != "alice" {
					t.Errorf("%.100s in the place of message %d", ev, next)
					return false
				}
				next++
				return next < uint64(count)
			})
			if next != uint64(count) {
				t.Errorf("%d of %d messages came", next, count)
			}
			if s := bob.Stats(); s.Events != 0 || s.EventBytes != 0 {
				t.Errorf("%d events of %d bytes are counted where none wait", s.Events, s.EventBytes)
			}
		})
	}
}

// The count tells how many messages were queued, if there is no room or no peer.
func TestWhisperBatchCountsQueuedMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: time.Hour})
		bob := l.start(t, Config{Name: "bob", Limits: small})
		awaitConnected(t, alice, bob)
		if n, err := alice.WhisperBatch(t.Context(), ID{1}, batchOf(0, 3)...); n != 0 || !errors.Is(err, ErrUnknownPeer) {
			t.Errorf("to an unknown peer: %d, %v", n, err)
		}
		if n, err := alice.WhisperBatch(t.Context(), bob.ID()); n != 0 || err != nil {
			t.Errorf("nothing: %d, %v", n, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		batch := make([][][]byte, 100_000)
		for i := range batch {
			batch[i] = [][]byte{numbered(uint64(i), 200)}
		}
		n, err := alice.WhisperBatch(ctx, bob.ID(), batch...)
		if n == 0 || n == len(batch) || !errors.Is(err, ErrSlowPeer) || !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("to who does not receive: %d, %v", n, err)
		}
		if n, err := alice.WhisperBatch(ctx, bob.ID(), batch...); n != 0 || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with a context that has ended: %d, %v", n, err)
		}
		drain(t, alice, bob, 0, uint64(n))
		send(t, alice.Whisper(t.Context(), bob.ID(), numbered(uint64(n), 8)))
		ev := until(t, bob, "the next whisper", func(ev *Event) bool { return ev.Kind == Whisper })
		if got := binary.BigEndian.Uint64(ev.Frames[0]); got != uint64(n) {
			t.Errorf("after %d messages came number %d", n, got)
		}
		send(t, alice.Close(t.Context()))
		if n, err := alice.WhisperBatch(t.Context(), bob.ID(), batch...); n != 0 || !errors.Is(err, ErrClosed) {
			t.Errorf("after Close: %d, %v", n, err)
		}
	})
}
