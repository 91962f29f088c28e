package pieces

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// begin stores the beginning of a file at a peer, as after a kill.
func (p *peer) begin(e filemq.Entry, data []byte) {
	p.t.Helper()
	part, err := p.store.Create(p.t.Context(), e)
	if err != nil {
		p.t.Fatal(err)
	}
	_, err = part.WriteAt(data, 0)
	if err = errors.Join(err, part.Close()); err != nil {
		p.t.Fatal(err)
	}
}

func TestPartialPieceResumes(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(5)
	piece := int(swarm.LayoutOf(e.Size).Piece)
	there := 2*piece + 100_001
	for _, tt := range []struct {
		name  string
		spoil int // index of a wrong byte
		again int // number of bytes that are sent again
	}{
		{"right", -1, 0},
		{"half a piece is wrong", 2*piece + 7, piece},
		{"a piece is wrong", 7, piece},
	} {
		t.Run(tt.name, func(t *testing.T) {
			begun := append([]byte(nil), data[:there]...)
			if tt.spoil >= 0 {
				begun[tt.spoil] ^= 1
			}
			bob := newPeer(t, false)
			bob.begin(e, begun)
			before := alice.Stats().Sent
			g := bob.get(e, nil)
			g.run(t.Context(), alice)
			g.has(data)
			if sent := int(alice.Stats().Sent - before); sent != len(data)-there+tt.again {
				t.Errorf("%d bytes sent, want %d", sent, len(data)-there+tt.again)
			}
		})
	}
}

// The publisher restarts while a file arrives without digests of its pieces.
func TestPublisherReconnects(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(40)
	left := &budget{left: e.Size/2 + chunk, shut: make(chan struct{})}
	alice.wrapContent(func(c filemq.Content) filemq.Content { return &gate{c, left} })
	close(left.shut)
	again := newPeer(t, true)
	again.publish(40)
	bob := newPeer(t, false).get(e, nil)
	if err := bob.Ask(t.Context(), alice.origin()); err != nil {
		t.Fatal(err)
	}
	go func() { bob.done <- bob.Run(t.Context()) }()
	for gone := false; !gone; {
		bob.mu.Lock()
		gone = bob.fetch.Alone()
		bob.mu.Unlock()
	}
	// What was still in the first publisher's queue is lost, so only the receiver knows the rest.
	bob.writeMu.Lock()
	rest := e.Size - bob.bytes
	bob.writeMu.Unlock()
	if err := bob.Ask(t.Context(), again.origin()); err != nil {
		t.Fatal(err)
	}
	bob.has(data)
	if sent := again.Stats().Sent; sent > uint64(rest) || rest == e.Size {
		t.Errorf("%d bytes sent for the last %d of a file of %d", sent, rest, e.Size)
	}
}

func TestDownloadFromSeveralSources(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(40)
	var all []*getting
	var passed uint64
	for range 4 {
		g := newPeer(t, false).get(e, nil)
		g.run(t.Context(), alice)
		all = append(all, g)
	}
	for _, g := range all {
		g.has(data)
	}
	for _, g := range all {
		passed += g.p.Stats().Passed
	}
	if sent := alice.Stats().Sent; sent+passed < 4*uint64(len(data)) || sent > 2*uint64(len(data)) {
		t.Errorf("of %d bytes the publisher has sent %d, others %d", len(data), sent, passed)
	}
}

// A new receiver gets all pieces from an earlier one when the publisher only sends
// digests.
func TestReceiverServesACompletedFile(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(20)
	size := int64(len(data))
	left := &budget{left: 2 * size, shut: make(chan struct{})} // for one copy, and for the digests that the second receiver requests
	alice.wrapContent(func(c filemq.Content) filemq.Content { return &gate{c, left} })
	bob := newPeer(t, false).get(e, nil)
	bob.run(t.Context(), alice)
	bob.has(data)
	carol := newPeer(t, false).get(e, nil)
	carol.run(t.Context(), alice)
	carol.has(data)
	close(left.shut)
	if sent := alice.Stats().Sent; sent != uint64(size) {
		t.Errorf("%d bytes sent, want %d", sent, size)
	}
	if passed := bob.p.Stats().Passed; passed != uint64(size) {
		t.Errorf("%d bytes passed on, want %d", passed, size)
	}
}

// Two receivers have one half each. The publisher leaves after it has sent the digests.
func TestHalvesAreExchangedWithoutAPublisher(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(30)
	left := &budget{left: int64(len(data)), shut: make(chan struct{})}
	alice.wrapContent(func(c filemq.Content) filemq.Content { return &gate{c, left} })
	layout := swarm.LayoutOf(e.Size)
	var both []*getting
	for half := range 2 {
		p := newPeer(t, false)
		part, err := p.store.Create(t.Context(), e)
		if err != nil {
			t.Fatal(err)
		}
		for i := half; i < layout.Count(); i += 2 {
			off, n := layout.Span(i)
			if _, err := part.WriteAt(data[off:off+n], off); err != nil {
				t.Fatal(err)
			}
		}
		if err := part.Close(); err != nil {
			t.Fatal(err)
		}
		g := p.get(e, nil)
		if err := g.Ask(t.Context(), alice.origin()); err != nil {
			t.Fatal(err)
		}
		both = append(both, g)
	}
	close(left.shut)
	if err := alice.Close(); err != nil {
		t.Error(err)
	}
	for _, g := range both {
		go func() { g.done <- g.Run(t.Context()) }()
	}
	for _, g := range both {
		g.has(data)
		if had := g.Had(); had < e.Size/3 || had > 2*e.Size/3 {
			t.Errorf("%d of %d bytes were there", had, e.Size)
		}
	}
}

func TestReceivedPiecesAreKept(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(40)
	bob := newPeer(t, false)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	g := bob.get(e, func(there int64) {
		if there >= e.Size/2 {
			cancel()
		}
	})
	g.run(ctx, alice)
	if err := g.end(); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if _, ok := bob.store.Get("file"); ok {
		t.Error("a part has the name of the file")
	}
	g = bob.get(e, nil)
	g.run(t.Context(), alice)
	g.has(data)
	if had := g.Had(); had < e.Size/2 {
		t.Errorf("%d of %d bytes were there", had, e.Size)
	}
	// Pieces that were requested when it stopped arrive twice.
	if sent := alice.Stats().Sent; sent > uint64(e.Size+swarm.Pending*swarm.LayoutOf(e.Size).Piece) {
		t.Errorf("%d bytes sent of a file of %d", sent, e.Size)
	}
}

func TestWithoutPiecesOrPublisher(t *testing.T) {
	long.Only(t)
	t.Parallel()
	alice := newPeer(t, true)
	_, e := alice.publish(3)
	nobody := newPeer(t, true)
	closed := newPeer(t, true)
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		from *peer
		want error
	}{{nobody, errNoFile}, {closed, filemq.ErrPieces}} {
		g := newPeer(t, false).get(e, nil)
		g.run(t.Context(), tt.from)
		if err := g.end(); !errors.Is(err, tt.want) {
			t.Errorf("%v, want %v", err, tt.want)
		}
	}
	// The publisher leaves after half of the file.
	left := &budget{left: e.Size / 2, shut: make(chan struct{})}
	alice.wrapContent(func(c filemq.Content) filemq.Content { return &gate{c, left} })
	close(left.shut)
	g := newPeer(t, false).get(e, nil)
	g.run(t.Context(), alice)
	if err := g.end(); !errors.Is(err, errStuck) {
		t.Error(err)
	}
}

// The first receiver is alone, so only the whole file will be verified. Then others join,
// and exchange pieces with it.
func TestReceiversJoinDuringADownload(t *testing.T) {
	alice := newPeer(t, true)
	data, e := alice.publish(40)
	size := int64(len(data))
	left := &budget{left: size / 2, shut: make(chan struct{})}
	opened := make(chan struct{})
	alice.wrapContent(func(c filemq.Content) filemq.Content { return &pause{c, left, opened} })
	// Otherwise, alice may send bob the rest before she has computed the digests.
	alice.file(fileID{e.Path, e.SHA256}).setDigests(sumsOf(t, data))
	half := make(chan struct{})
	var once sync.Once
	bob := newPeer(t, false).get(e, func(there int64) {
		if there >= size/3 {
			once.Do(func() { close(half) })
		}
	})
	bob.run(t.Context(), alice)
	<-half
	if bob.digests() != nil {
		t.Error("who is alone has asked for digests")
	}
	carol := newPeer(t, false).get(e, nil)
	dave := newPeer(t, false).get(e, nil)
	carol.run(t.Context(), alice)
	dave.run(t.Context(), alice)
	// Alice stays paused until all know of each other. Otherwise a receiver could finish the file
	// before the others have even connected, and would never need the digests.
	receivers := []*getting{bob, carol, dave}
	for _, g := range receivers {
		g.awaitDigests()
	}
	close(opened)
	for _, g := range receivers {
		g.has(data)
	}
	if sent := alice.Stats().Sent; sent > 2*uint64(size) {
		t.Errorf("%d bytes sent of a file of %d", sent, size)
	}
}
