package pieces

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// impostor is a peer that has received a file, and serves corrupt data.
type impostor struct {
	t      *testing.T
	layout swarm.Layout
	data   []byte
	port   uint16
	asked  atomic.Int64
	answer func(i *impostor, conn *link.Conn, m *swarm.Msg)
}

func (i *impostor) Receive(conn *link.Conn, b *link.Batch) {
	for n := range b.Len() {
		if m, err := swarm.Parse(b.Head(n)); err == nil && m.Kind == swarm.Ask {
			i.asked.Add(1)
			i.answer(i, conn, &m)
		}
	}
	conn.Flush()
}

func (i *impostor) Wrote(*link.Conn, int, int) {}
func (i *impostor) Closed(*link.Conn, error)   {}

func (i *impostor) say(conn *link.Conn, m swarm.Msg) { conn.Queue(m.Append(nil), nil) }

// validPiece returns a correct piece.
func (i *impostor) validPiece(piece uint32) swarm.Msg {
	off, n := i.layout.Span(int(piece))
	return swarm.Msg{Kind: swarm.Piece, Piece: piece, Data: i.data[off : off+n]}
}

// listener waits until a connection has received a number of bytes.
type listener struct {
	left int
	done chan struct{}
}

func (l *listener) Receive(_ *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		if m, err := swarm.Parse(b.Head(i)); err == nil && m.Kind == swarm.Piece {
			if l.left -= len(m.Data); l.left == 0 {
				close(l.done)
			}
		}
	}
}
func (l *listener) Wrote(*link.Conn, int, int) {}
func (l *listener) Closed(*link.Conn, error)   {}

// dial connects to a host as a receiver.
func dial(t *testing.T, to *peer, h link.Handler, msgs ...swarm.Msg) *link.Conn {
	t.Helper()
	conn, err := link.Dial(t.Context(), []zre.Endpoint{{Host: "127.0.0.1", Port: to.Port()}}, link.Config{Socket: link.Dealer})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	for i := range msgs {
		conn.Queue(msgs[i].Append(nil), nil)
	}
	conn.Start(h)
	conn.Flush()
	return conn
}

// enter makes a publisher give all pieces to the impostor, so that it names the impostor
// as a holder.
func (i *impostor) enter(alice *peer, e *filemq.Entry) {
	i.port = answerAs(i.t, i).Addr.Port()
	msgs := []swarm.Msg{{Kind: swarm.Want, Port: i.port, SHA256: e.SHA256, Name: e.Path}}
	for p := range i.layout.Count() {
		msgs = append(msgs, swarm.Msg{Kind: swarm.Ask, Piece: uint32(p)})
	}
	all := &listener{int(e.Size), make(chan struct{})}
	dial(i.t, alice, all, msgs...)
	<-all.done
}

func TestCorruptHolderDoesNotBreakTheDownload(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, answer := range map[string]func(*impostor, *link.Conn, *swarm.Msg){
		"another content": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			gift := i.validPiece(m.Piece)
			gift.Data = append([]byte("lies"), gift.Data[4:]...)
			i.say(conn, gift)
		},
		"half of it": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			gift := i.validPiece(m.Piece)
			gift.Data = append([]byte("lies"), gift.Data[4:len(gift.Data)/2]...)
			i.say(conn, gift)
			conn.CloseAfterFlush(time.Now().Add(time.Minute))
		},
		"too much": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			gift := i.validPiece(m.Piece)
			gift.Data = make([]byte, i.layout.Piece+1)
			i.say(conn, gift)
		},
		"a gap": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			gift := i.validPiece(m.Piece)
			gift.Offset = 1<<32 - 1
			i.say(conn, gift)
		},
		"another piece": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			i.say(conn, i.validPiece((m.Piece+9)%uint32(i.layout.Count())))
		},
		"no such piece": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			i.say(conn, swarm.Msg{Kind: swarm.Piece, Piece: 1 << 31, Data: []byte("x")})
		},
		"digests": func(i *impostor, conn *link.Conn, _ *swarm.Msg) {
			i.say(conn, swarm.Msg{Kind: swarm.Digests, Sums: make([]byte, 32*i.layout.Count())})
		},
		"its own name": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			me := swarm.Holder{Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), i.port)}
			i.say(conn, swarm.Msg{Kind: swarm.Elsewhere, Piece: m.Piece, Holders: []swarm.Holder{me}})
		},
		"names of nobody": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			nobody := swarm.Holder{Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), 1)}
			i.say(conn, swarm.Msg{Kind: swarm.Elsewhere, Piece: m.Piece, Holders: []swarm.Holder{nobody}})
		},
		"that it is not there": func(i *impostor, conn *link.Conn, m *swarm.Msg) {
			i.say(conn, swarm.Msg{Kind: swarm.No, Piece: m.Piece})
		},
		"noise":  func(_ *impostor, conn *link.Conn, _ *swarm.Msg) { conn.Queue([]byte("noise"), nil) },
		"an end": func(_ *impostor, conn *link.Conn, _ *swarm.Msg) { conn.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			alice := newPeer(t, true)
			data, e := alice.publish(12)
			mallory := &impostor{t: t, layout: swarm.LayoutOf(e.Size), data: data, answer: answer}
			mallory.enter(alice, &e)
			bob := newPeer(t, false).get(e, nil)
			bob.run(t.Context(), alice)
			bob.has(data)
			if mallory.asked.Load() == 0 {
				t.Error("the impostor was not asked")
			}
		})
	}
}

// A file from a publisher that sends wrong data is not delivered.
func TestPublisherSendsCorruptData(t *testing.T) {
	long.Only(t)
	t.Parallel()
	alice := newPeer(t, true)
	data, e := alice.publish(12)
	e.SHA256[0]++
	g := newPeer(t, false).get(e, nil)
	g.run(t.Context(), alice)
	if err := g.end(); err == nil {
		t.Error("another content has arrived")
	}
	e = alice.entry()
	for name, truth := range map[string]int{
		"it gives another file":                         0,
		"it says what the pieces are, and gives others": len(data),
	} {
		var reads atomic.Int64
		alice.wrapContent(func(c filemq.Content) filemq.Content { return &liar{c, &reads, int64(truth)} })
		bob := newPeer(t, false)
		if truth > 0 { // the publisher is asked for digests if a part has arrived
			part, err := bob.store.Create(t.Context(), e)
			if err == nil {
				_, err = part.WriteAt(data[:1000], 0)
			}
			if err = errors.Join(err, part.Close()); err != nil {
				t.Fatal(err)
			}
		}
		g = bob.get(e, nil)
		g.run(t.Context(), alice)
		if err := g.end(); err == nil {
			t.Errorf("%s, which has arrived", name)
		}
		if _, ok := bob.store.Get("file"); ok {
			t.Errorf("%s, and there is a file", name)
		}
	}
}

// liar returns zeros after the first read.
type liar struct {
	filemq.Content
	reads *atomic.Int64
	size  int64
}

func (l *liar) ReadAt(b []byte, off int64) (int, error) {
	if l.reads.Add(int64(len(b))) <= l.size {
		return l.Content.ReadAt(b, off)
	}
	clear(b)
	return len(b), nil
}

// Invalid messages of one receiver do not affect the others.
func TestInvalidMessagesDoNotAffectOtherReceivers(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(12)
	rng := rand.New(rand.NewPCG(1, 2))
	good := []swarm.Msg{
		{Kind: swarm.Want, Digests: true, Port: 1, SHA256: e.SHA256, Name: e.Path},
		{Kind: swarm.Ask, Piece: 3}, {Kind: swarm.Ask, Piece: 1 << 31}, {Kind: swarm.There, Bytes: 1 << 63}, {Kind: swarm.Look},
		{Kind: swarm.Without, Holders: make([]swarm.Holder, 1)}, {Kind: swarm.Ask, Piece: 4, Need: swarm.Must}, {Kind: swarm.Has, Have: swarm.Set{1}},
	}
	for range 300 {
		ended := &ending{done: make(chan struct{})}
		conn := dial(t, alice, ended, good[0])
		for range rng.IntN(30) {
			frame := good[rng.IntN(len(good))].Append(nil)
			if rng.IntN(4) == 0 {
				frame[rng.IntN(len(frame))] ^= byte(1 << rng.IntN(8))
			}
			conn.Queue(frame, nil)
		}
		conn.Queue([]byte("end"), nil)
		conn.Flush()
		<-ended.done
	}
	bob := newPeer(t, false).get(e, nil)
	bob.run(t.Context(), alice)
	bob.has(data)
}

// ending accepts everything, and reports the end of the connection.
type ending struct{ done chan struct{} }

func (e *ending) Receive(*link.Conn, *link.Batch) {}
func (e *ending) Wrote(*link.Conn, int, int)      {}
func (e *ending) Closed(*link.Conn, error)        { close(e.done) }
