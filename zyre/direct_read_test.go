//go:build unix && !portable

package zyre

import (
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
)

// echo answers whispers until ctx ends.
func echo(ctx context.Context, at *Node) {
	for ev := range at.Events(ctx) {
		if ev.Kind == Whisper {
			_ = at.Whisper(ctx, ev.Peer, ev.Frames...) // a peer that has left needs no answer
		}
	}
}

// talk makes alice whisper to bob, who echoes, until she reads his connection directly.
func talk(t *testing.T, ctx context.Context, alice, bob *Node) {
	t.Helper()
	check.Eventually(t, "that the receiver reads by itself", func() bool {
		for range 2 * directReadAfter {
			send(t, alice.Whisper(ctx, bob.ID(), []byte("ping")))
			for ev, err := range alice.Events(ctx) {
				if err != nil {
					t.Fatal(err)
				}
				if ev.Kind == Whisper {
					break
				}
			}
		}
		return alice.events.DirectReadState().Assigned
	})
}

// reads starts a Recv of alice that waits in a direct read of bob's connection, and
// returns its result.
func reads(t *testing.T, ctx context.Context, alice, bob *Node) <-chan any {
	t.Helper()
	result := make(chan any, 1)
	for {
		talk(t, ctx, alice, bob)
		go func() {
			ev, err := alice.Recv(ctx)
			if err != nil {
				result <- err
			} else {
				result <- ev
			}
		}()
		for range 100 {
			if alice.events.DirectReadState().Reading {
				return result
			}
			<-time.After(time.Millisecond)
		}
		// On a busy machine, alice may be too late and wait like other receivers.
		send(t, bob.Whisper(ctx, alice.ID(), []byte("again")))
		<-result
	}
}

func TestReceiverThatReadsHearsOthers(t *testing.T) {
	cfg := loopbackConfig(t)
	alice, bob, carol := startReal(t, cfg), startReal(t, cfg), startReal(t, cfg)
	awaitConnected(t, alice, bob, carol)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go echo(ctx, bob)

	got := reads(t, ctx, alice, bob)
	send(t, carol.Whisper(ctx, alice.ID(), []byte("me too")))
	if ev, ok := (<-got).(Event); !ok || ev.Peer != carol.ID() {
		t.Errorf("%v, want carol's whisper", ev)
	}

	got = reads(t, ctx, alice, bob)
	send(t, carol.Close(ctx))
	if ev, ok := (<-got).(Event); !ok || ev.Kind != Exit {
		t.Errorf("%v, want carol's EXIT", ev)
	}

	got = reads(t, ctx, alice, bob)
	cancel()
	if err, _ := (<-got).(error); !errors.Is(err, context.Canceled) {
		t.Errorf("%v after cancel", err)
	}
}

func TestReceiverThatReadsSeesTheEnd(t *testing.T) {
	for name, end := range map[string]func(alice, bob *Node) *Node{
		"ours":       func(alice, _ *Node) *Node { return alice },
		"the peer's": func(_, bob *Node) *Node { return bob },
	} {
		t.Run(name, func(t *testing.T) {
			alice, bob := pair(t, loopbackConfig(t))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go echo(ctx, bob)
			got := reads(t, ctx, alice, bob)
			send(t, end(alice, bob).Close(ctx))
			if ev, ok := (<-got).(Event); !ok || ev.Kind != Exit && ev.Kind != Stop {
				t.Errorf("%v, want EXIT or STOP", ev)
			}
		})
	}
}

// If the application stops receiving, a goroutine reads the connection again.
func TestReceiverThatReadsIsReplaced(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go echo(ctx, bob)
	talk(t, ctx, alice, bob)
	send(t, bob.Join("G"))
	check.Eventually(t, "JOIN", func() bool { return len(alice.PeersByGroup("G")) == 1 })
	if alice.events.DirectReadState().Assigned {
		t.Error("the connection is still left to the receiver")
	}
	for i := range 100 { // and direct reads resume
		send(t, alice.Whisper(ctx, bob.ID(), []byte{byte(i)}))
		if ev := awaitEvent(t, alice, Whisper, bob); ev.Frames[0][0] != byte(i) {
			t.Fatalf("got %d, want %d", ev.Frames[0][0], i)
		}
	}
}

// A context for each call rules out direct reads: watching it would cost more than waking
// a thread.
func TestReceiverWithAContextForEachCallDoesNotRead(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go echo(ctx, bob)
	ask := func() {
		send(t, alice.Whisper(ctx, bob.ID(), []byte("ping")))
		for got := false; !got; {
			once, done := context.WithTimeout(ctx, time.Minute)
			ev, err := alice.Recv(once)
			done()
			if err != nil {
				t.Fatal(err)
			}
			got = ev.Kind == Whisper
		}
	}
	for range 10 * directReadAfter {
		ask()
	}
	// The connection may just have been offered: the next call declines it.
	for i := 0; alice.events.DirectReadState().Nominated; i++ {
		if i == 10 {
			t.Fatal("the receiver still reads by itself")
		}
		ask()
	}
}

// Several receivers whose contexts end, one peer that sends heavily, others that interrupt, and
// pauses: nothing is lost or out of order, and no receiver waits while there are events.
func TestReceiversThatRead(t *testing.T) {
	cfg := loopbackConfig(t)
	alice, bob, carol := startReal(t, cfg), startReal(t, cfg), startReal(t, cfg)
	awaitConnected(t, alice, bob, carol)
	const count = 20_000
	var receivers, senders sync.WaitGroup
	ctx, done := context.WithTimeout(t.Context(), time.Minute)
	defer done()
	got := make(chan Event, 64)
	for range 2 {
		receivers.Go(func() {
			for ctx.Err() == nil {
				// Only one of the two receives at a time, so that their order can be
				// tested.
				turn, stop := context.WithTimeout(ctx, time.Duration(rand.IntN(20))*time.Millisecond)
				for ev, err := range alice.Events(turn) {
					if err == nil && ev.Kind == Whisper {
						got <- ev
					}
				}
				stop()
			}
		})
	}
	say := func(from *Node, every int) {
		for i := range uint64(count / every) {
			if err := from.Whisper(ctx, alice.ID(), binary.BigEndian.AppendUint64(nil, i)); err != nil {
				t.Error(err)
				return
			}
			if i%64 == 0 {
				<-time.After(time.Duration(rand.IntN(every*200)) * time.Microsecond)
			}
		}
	}
	senders.Go(func() { say(bob, 1) })
	senders.Go(func() { say(carol, 20) })
	seen := map[ID]map[uint64]bool{bob.ID(): {}, carol.ID(): {}}
	for n := range count + count/20 {
		select {
		case ev := <-got:
			seen[ev.Peer][binary.BigEndian.Uint64(ev.Frames[0])] = true
		case <-ctx.Done():
			t.Fatalf("%d of %d arrived", n, count+count/20)
		}
	}
	if len(seen[bob.ID()]) != count || len(seen[carol.ID()]) != count/20 {
		t.Errorf("%d and %d different messages", len(seen[bob.ID()]), len(seen[carol.ID()]))
	}
	senders.Wait()
	done()
	receivers.Wait()
}

// Recv copies the messages of a stream, so a goroutine reads the next ones meanwhile. Borrow does not.
func TestOnlyBorrowKeepsReadingAStream(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go echo(ctx, bob)
	burst := slices.Repeat([][][]byte{{[]byte("stream")}}, 2*minRunMsgs)
	isNominatedAfter := func(receive func(*Node, int)) bool {
		talk(t, ctx, alice, bob)
		check.Must(bob.WhisperBatch(ctx, alice.ID(), burst...))
		receive(alice, len(burst))
		return alice.events.DirectReadState().Nominated
	}
	// On a busy machine, the receiver may have lost the connection anyway, or the burst may be split.
	check.Eventually(t, "that Recv stops reading", func() bool { return !isNominatedAfter(received) })
	check.Eventually(t, "that Borrow keeps reading", func() bool { return isNominatedAfter(borrowed) })
}

// Withdrawing the nomination is not enough: a receiver that already reads a connection keeps it for as long
// as the connection's reads are meant for that receiver.
func TestABurstTakesTheConnectionFromItsReceiver(t *testing.T) {
	n, w := new(Node), new(peerConn)
	var receiver eventqueue.Handoff
	isForReceiver := func() bool {
		receiver.Nominate(&w.source)
		return w.Relieves()
	}
	n.noteRead(w, &receiver, true)
	check.Equal(t, "a single message is read by the receiver", isForReceiver(), true)
	n.noteBurst(w)
	check.Equal(t, "a stream is read by the receiver", isForReceiver(), false)
}
