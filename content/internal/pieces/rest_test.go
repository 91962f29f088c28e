package pieces

import (
	"runtime"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
)

// partialPiecePublisher is a publisher that sends one wrong piece, and then its last byte repeatedly.
type partialPiecePublisher struct {
	impostor
	sums []byte
}

func (l *partialPiecePublisher) Receive(conn *link.Conn, b *link.Batch) {
	for n := range b.Len() {
		m, err := swarm.Parse(b.Head(n))
		switch {
		case err != nil:
			conn.Close()
		case m.Kind == swarm.Want && m.Digests:
			l.say(conn, swarm.Msg{Kind: swarm.Digests, Sums: l.sums})
		case m.Kind == swarm.Look:
			l.say(conn, swarm.Msg{Kind: swarm.Has, Have: swarm.SetOf(make([]bool, l.layout.Count()))})
		case m.Kind == swarm.Ask:
			l.asked.Add(1)
			gift := l.validPiece(m.Piece)
			last := len(gift.Data) - 1
			gift.Offset, gift.Data = uint32(last), []byte{gift.Data[last] ^ 1}
			l.say(conn, gift)
		}
	}
	conn.Flush()
}

// A source that sends only the rest of a piece that was requested as a whole is dropped.
// Another source sends the piece.
func TestUnrequestedPartialPieceIsRejected(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(5)
	mallory := &partialPiecePublisher{t: t, layout: swarm.LayoutOf(e.Size), data: data}
	mallory.sums = sumsOf(t, data)
	from := answerAs(t, mallory)
	bob := newPeer(t, false)
	wrong := append([]byte(nil), data...)
	for off := int64(0); off < e.Size; off += mallory.layout.Piece {
		wrong[off] ^= 1
	}
	bob.begin(e, wrong)
	g := bob.get(e, nil)
	if err := g.Ask(t.Context(), from); err != nil {
		t.Fatal(err)
	}
	go func() { g.done <- g.Run(t.Context()) }()
	if err := g.Ask(t.Context(), alice.origin()); err != nil {
		t.Fatal(err)
	}
	g.has(data)
	if n := mallory.asked.Load(); n > swarm.Pending {
		t.Errorf("asked %d times", n)
	}
}

// halfPiecePublisher sends the first half of a piece, and disconnects.
type halfPiecePublisher struct{ impostor }

func (l *halfPiecePublisher) Receive(conn *link.Conn, b *link.Batch) {
	for n := range b.Len() {
		switch m, _ := swarm.Parse(b.Head(n)); m.Kind {
		case swarm.Look:
			l.say(conn, swarm.Msg{Kind: swarm.Has, Have: swarm.SetOf(make([]bool, l.layout.Count()))})
		case swarm.Ask:
			half := l.validPiece(m.Piece)
			half.Data = half.Data[:len(half.Data)/2]
			l.say(conn, half)
			conn.CloseWhenFlushed(time.Minute)
			return
		default:
		}
	}
	conn.Flush()
}

func TestAnotherPublisherSendsOnlyTheRestOfAPiece(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(5)
	first := &halfPiecePublisher{t: t, layout: swarm.LayoutOf(e.Size), data: data}
	bob := newPeer(t, false).get(e, nil)
	check.NoError(t, bob.Ask(t.Context(), answerAs(t, first)))
	go func() { bob.done <- bob.Run(t.Context()) }()
	for isGone := false; !isGone; runtime.Gosched() {
		bob.mu.Lock()
		isGone = bob.fetch.Alone()
		bob.mu.Unlock()
	}
	check.NoError(t, bob.Ask(t.Context(), alice.origin()))
	bob.has(data)
	check.Equal(t, "sent bytes", int64(alice.Stats().Sent), e.Size-first.layout.Piece/2)
}
