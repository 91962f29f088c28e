package zyre

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// mixedMessages is the length of a mixed stream. In a long run, its sequence numbers wrap around.
var mixedMessages = long.Pick(12_000, 70_000)

// Whispers, shouts to two groups and JOINs arrive in order, even when the sequence number wraps,
// however they are divided into runs and received.
func TestStreamsMixedWithOtherMessagesKeepTheirOrder(t *testing.T) {
	for name, receive := range map[string]func(t *testing.T, n *Node, see func(*Event) bool){
		"RecvBatch": byBatch, "Borrow": byBorrow, "all ways": byAllWays,
	} {
		t.Run(name, func(t *testing.T) { mixedStream(t, receive) })
	}
}

func byBatch(t *testing.T, n *Node, see func(*Event) bool) {
	buf := make([]Event, 100)
	for more := true; more; {
		k, err := n.RecvBatch(t.Context(), buf)
		if err != nil {
			t.Error(err)
			return
		}
		for i := range buf[:k] {
			more = more && see(&buf[i])
		}
	}
}

func byBorrow(t *testing.T, n *Node, see func(*Event) bool) {
	for ev, err := range n.Borrow(t.Context()) {
		if err != nil {
			t.Error(err)
			return
		}
		if !see(ev) {
			return
		}
	}
}

// byAllWays receives events with all methods in turn, a few with each.
func byAllWays(t *testing.T, n *Node, see func(*Event) bool) {
	for round, more := 0, true; more; round++ {
		left := 1 + round*7%150
		ev, err := n.Recv(t.Context())
		if err != nil {
			t.Error(err)
			return
		}
		if more = see(&ev); !more {
			return
		}
		byBorrow(t, n, func(ev *Event) bool {
			left--
			more = see(ev)
			return more && left > 0
		})
	}
}

func mixedStream(t *testing.T, receive func(t *testing.T, n *Node, see func(*Event) bool)) {
	cfg := loopbackConfig(t)
	cfg.Groups = []string{"A", "B"}
	alice, bob := pair(t, cfg)
	check.Eventually(t, "bob in both groups", func() bool {
		return len(alice.PeersByGroup("A")) == 1 && len(alice.PeersByGroup("B")) == 1
	})
	said := make(chan string, mixedMessages)
	go func() {
		defer close(said)
		for i := range mixedMessages {
			text, err := say(alice, bob, i)
			if err != nil {
				t.Error(err)
				return
			}
			said <- text
		}
	}()
	receive(t, bob, func(ev *Event) bool {
		if k := ev.Kind; k != Whisper && k != Shout && !strings.HasPrefix(ev.Group, "G") {
			return true
		}
		want, more := <-said
		if got := heard(ev); more && (got != want || ev.Peer != alice.ID() || ev.Name != alice.Name()) {
			t.Errorf("%.100s came where %.100q was said", ev, want)
			return false
		}
		return more && want != "WHISPER last"
	})
	if s := bob.Stats(); s.Events != 0 || s.EventBytes != 0 {
		t.Errorf("%d events of %d bytes are counted where none wait", s.Events, s.EventBytes)
	}
}

// say sends message i of 70 000, and returns the text that heard makes of it.
func say(alice, bob *Node, i int) (string, error) {
	text, ctx := fmt.Sprint(i), context.Background()
	padded := func(n int) string { return text + strings.Repeat(".", n) }
	switch {
	case i == mixedMessages-1:
		return "WHISPER last", alice.Whisper(ctx, bob.ID(), []byte("last"))
	case i%997 == 0:
		return "JOIN G" + text, alice.Join("G" + text)
	case i%997 == 1:
		return "LEAVE G" + fmt.Sprint(i-1), alice.Leave("G" + fmt.Sprint(i-1))
	case i%100 < 20:
		return "SHOUT A " + text, alice.Shout(ctx, "A", []byte(text))
	case i%100 < 40 && i%2 == 0:
		return "SHOUT B " + text + "  x", alice.Shout(ctx, "B", []byte(text), nil, []byte("x"))
	case i%100 == 50:
		return "WHISPER " + padded(300), alice.Whisper(ctx, bob.ID(), []byte(padded(300)))
	case i%1000 == 60:
		return "WHISPER " + padded(60_000), alice.Whisper(ctx, bob.ID(), []byte(padded(60_000)))
	case i%10_000 == 70:
		return "WHISPER " + padded(600_000) + " y", alice.Whisper(ctx, bob.ID(), []byte(padded(600_000)), []byte("y"))
	}
	return "WHISPER " + text, alice.Whisper(ctx, bob.ID(), []byte(text))
}

func heard(ev *Event) string {
	words := []string{ev.Kind.String()}
	if ev.Group != "" {
		words = append(words, ev.Group)
	}
	for _, f := range ev.Frames {
		words = append(words, string(f))
	}
	return strings.Join(words, " ")
}

// The application owns the frames of short whispers, although Recv copies them into shared blocks.
func TestFramesOfAStreamStayIntact(t *testing.T) {
	const count = 20_000
	alice, bob := pair(t, loopbackConfig(t))
	bodyOf := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, i*i%256*(i/1000%3)/2) }
	var messages [][][]byte
	for i := range count {
		messages = append(messages, [][]byte{bodyOf(i)})
	}
	go func() { _, _ = alice.WhisperBatch(t.Context(), bob.ID(), messages...) }() // A failure shows as a timeout.

	var kept [][][]byte
	keep := func(ev *Event, frames [][]byte) bool {
		if ev.Kind == Whisper {
			kept = append(kept, frames)
		}
		return len(kept) < count
	}
	buf := make([]Event, 50)
	for round := 0; len(kept) < count; round++ {
		switch round % 100 {
		case 0:
			left := 9
			byBorrow(t, bob, func(ev *Event) bool {
				left--
				return keep(ev, [][]byte{bytes.Join(ev.Frames, nil)}) && left > 0
			})
		case 50:
			for _, ev := range buf[:check.Must(bob.RecvBatch(t.Context(), buf))] {
				keep(&ev, ev.Frames)
			}
		default:
			ev := check.Must(bob.Recv(t.Context()))
			check.Equal(t, "the sender", ev.Peer.String()+ev.Name, alice.ID().String()+alice.Name())
			keep(&ev, ev.Frames)
		}
	}
	for _, frames := range kept {
		_ = append(frames, []byte("more"))
		_ = append(frames[0], "more"...)
	}
	for i, frames := range kept {
		if len(frames) != 1 || !bytes.Equal(frames[0], bodyOf(i)) {
			t.Fatalf("message %d is %x, want %x", i, frames, bodyOf(i))
		}
	}
}

// Only the first write after a single message counts as its reply.
func TestOnlyASingleMessageIsRepliedToAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob := l.start(t, Config{Name: "alice"}), l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		conn := &peerConn{n: bob}
		isReplying := func() bool {
			synctest.Wait()
			bob.mu.Lock()
			defer bob.mu.Unlock()
			return conn.IsReplying()
		}
		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("ping")))
		check.Equal(t, "the first write is a reply", isReplying(), true)
		check.Equal(t, "the second write is a reply", isReplying(), false)
		check.Must(alice.WhisperBatch(t.Context(), bob.ID(), [][]byte{{1}}, [][]byte{{2}}, [][]byte{{3}}))
		check.Equal(t, "a write after several messages is a reply", isReplying(), false)
	})
}

func borrowed(bob *Node, n int) {
	for range bob.Borrow(context.Background()) {
		if n--; n == 0 {
			return
		}
	}
}

func received(bob *Node, n int) {
	for range n {
		_, _ = bob.Recv(context.Background())
	}
}
