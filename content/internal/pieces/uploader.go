package pieces

import (
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/link"
)

const (
	// chunk is the maximum number of piece bytes in one message. Each message costs both ends
	// several system calls, so messages grow to this size during a long transfer.
	chunk = 256 << 10
	// firstChunk is the size of the first message. It is small because a partly received message is
	// lost if either end is killed.
	firstChunk = 16 << 10
	// chunkTime is how long a larger message may take at the average rate of its connection.
	chunkTime = 250 * time.Millisecond
	// maxQueued is how many bytes may wait to be written to one connection.
	maxQueued = 256 << 10
	// maxBacklog limits the bytes of replies queued for a receiver that does not read them. It is
	// large enough for all piece digests.
	maxBacklog = 4 << 20
	// maxBacklogs is the same limit for all receivers together, beyond what pieces can occupy.
	maxBacklogs = 256 << 20
	// maxAsked is how many pieces one connection may request at a time.
	maxAsked = 8 * swarm.Pending
)

// uploader is a connection from a receiver. It implements link.Handler.
type uploader struct {
	h      *Host
	conn   *link.Conn
	owner  fairshare.Owner
	number uint64
	since  time.Time // when the receiver connected

	// Used only by the callbacks.
	file        *file
	holder      swarm.Holder
	reported    uint64 // number of bytes that the receiver reports
	hasReported bool   // the receiver has reported a number
	hasCut      bool   // it has asked for the chunks

	// Used only by upload.
	sentBytes int64 // number of bytes sent
	wireBytes int64 // their size in messages
	packer    *packing.Packer
	packed    []byte // memory for a PACKED

	waiting map[int][]deltaRange // guarded by file.mu; requested ranges of pieces that have not arrived

	backlog int64 // guarded by h.mu; its part of h.backlogs

	mu       sync.Mutex
	progress *sync.Cond   // uses mu; signals that the network accepted data, or that the connection closed
	todo     []pieceRange // guarded by mu; the pieces to send
	running  bool         // guarded by mu
	closed   bool         // guarded by mu
}

// pieceRange is a piece, or selected ranges of it.
type pieceRange struct {
	piece int
	only  []deltaRange // nil for the whole piece
}

// Receive handles requests.
func (g *uploader) Receive(conn *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		m, err := swarm.Parse(b.Head(i))
		if err != nil || !g.countBacklog() || !g.handle(&m) {
			g.h.cfg.Logger.Debug("invalid piece request", "remote", conn.Remote(), "message", m.Kind, "error", err)
			conn.Close()
			return
		}
	}
	conn.Flush()
}

// countBacklog records the replies that the receiver has not read, and reports whether they are
// within the limits for its connection, and for its key or address.
func (g *uploader) countBacklog() bool {
	_, queued := g.conn.Queued()
	backlog := int64(max(queued-maxQueued-chunk, 0))
	g.h.mu.Lock()
	defer g.h.mu.Unlock()
	more := backlog - g.backlog
	fits := g.h.backlogs.Allows(g.owner, more, maxBacklogs)
	g.h.backlogs.Add(g.owner, more)
	g.backlog = backlog
	return fits && queued <= maxBacklog
}

// handle handles a message. It reports false if the connection has to be closed.
func (g *uploader) handle(m *swarm.Msg) bool {
	if g.file == nil {
		return m.Kind == swarm.Want && g.handleWant(m)
	}
	switch m.Kind {
	case swarm.Ask:
		return g.handleAsk(pieceRange{piece: int(m.Piece)}, m.Need)
	case swarm.Ranges:
		return g.handleRanges(m)
	case swarm.Cut:
		if g.hasCut {
			return false
		}
		g.hasCut = true
		g.handleCut()
	case swarm.Without:
		g.file.mu.Lock()
		g.file.share.Without(g.number, m.Holders[0])
		g.file.mu.Unlock()
	case swarm.There:
		g.report(m.Bytes)
	case swarm.Look:
		g.file.mu.Lock()
		have := g.file.share.Have()
		g.file.mu.Unlock()
		g.send(&swarm.Msg{Kind: swarm.Has, Have: have})
	default:
		return false
	}
	return true
}

// handleWant finds the file.
func (g *uploader) handleWant(m *swarm.Msg) bool {
	g.holder = swarm.Holder{Addr: netip.AddrPortFrom(g.conn.Remote().Addr().WithZone(""), m.Port), Key: g.conn.PeerKey()}
	f := g.h.file(fileID{m.Name, m.SHA256})
	if err := f.join(g); err != nil {
		f.forget()
		g.send(&swarm.Msg{Kind: swarm.No, Piece: swarm.WholeFile, Reason: err.Error()})
		return true
	}
	g.file = f
	if !m.Digests {
		return true
	}
	sums, err := f.digests(g.h.ctx)
	if err != nil {
		if g.h.ctx.Err() != nil {
			return false // the connection has ended meanwhile
		}
		g.h.cfg.Logger.Warn("cannot send file in pieces", "file", m.Name, "error", err)
		g.send(&swarm.Msg{Kind: swarm.No, Piece: swarm.WholeFile, Reason: err.Error()})
		return true
	}
	g.send(&swarm.Msg{Kind: swarm.Digests, Sums: sums})
	return true
}

func (g *uploader) send(m *swarm.Msg) { g.conn.Queue(m.Append(nil), nil) }

// handleAsk sends a piece, or redirects the receiver to other holders.
func (g *uploader) handleAsk(p pieceRange, need swarm.Need) bool {
	g.file.mu.Lock()
	answer, others := g.file.share.Asked(g.number, g.holder, p.piece, need)
	if answer == swarm.Wait {
		g.waiting[p.piece] = p.only
	}
	g.file.mu.Unlock()
	switch answer {
	case swarm.Give:
		return g.add(p)
	case swarm.Name:
		g.send(&swarm.Msg{Kind: swarm.Elsewhere, Piece: uint32(p.piece), Holders: others})
	case swarm.Lack:
		g.send(&swarm.Msg{Kind: swarm.No, Piece: uint32(p.piece)})
	case swarm.Refuse:
		return false
	}
	return true
}

// add queues a piece to be sent. It reports false if there are too many.
func (g *uploader) add(p pieceRange) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.todo) >= maxAsked {
		return false
	}
	if !slices.ContainsFunc(g.todo, func(other pieceRange) bool { return other.piece == p.piece }) {
		g.todo = append(g.todo, p)
	}
	if !g.running && !g.closed {
		g.running = true
		g.h.work.Go(g.upload)
	}
	return true
}

var errOffset = errors.New("pieces: the request is beyond the end of the piece")

// upload sends the queued pieces.
func (g *uploader) upload() {
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	for {
		g.mu.Lock()
		if len(g.todo) == 0 || g.closed {
			g.running = false
			g.mu.Unlock()
			return
		}
		p := g.todo[0]
		g.todo = slices.Delete(g.todo, 0, 1)
		g.mu.Unlock()
		if err := g.piece(p, buf); err != nil {
			g.h.cfg.Logger.Debug("cannot send piece", "file", g.file.id.name, "remote", g.conn.Remote(), "error", err)
			g.conn.Close()
		}
	}
}

// piece sends one piece as fast as the network accepts it.
func (g *uploader) piece(p pieceRange, buf *buffer) error {
	f := g.file
	f.mu.Lock()
	off, size := f.layout.Span(p.piece)
	publishes := f.publishes
	f.mu.Unlock()
	ranges := p.only
	if ranges == nil {
		ranges = []deltaRange{{End: size}}
	}
	if ranges[len(ranges)-1].End > size {
		return errOffset
	}
	for _, r := range ranges {
		for at, n := r.Start, int64(0); at < r.End && g.awaitRoom(); at += n {
			n = min(g.chunkSize(), r.End-at)
			m := swarm.Msg{Kind: swarm.Piece, Piece: uint32(p.piece), Offset: uint32(at)}
			m.Append(buf[:0])
			if err := f.read(buf[swarm.PieceHead:swarm.PieceHead+n], off+at); err != nil {
				return err
			}
			g.sendPiece(buf[:swarm.PieceHead+n], publishes)
		}
	}
	return nil
}

// sendPiece counts and sends the frame of a PIECE, packed if that is faster.
func (g *uploader) sendPiece(frame []byte, publishes bool) {
	n := len(frame) - swarm.PieceHead
	g.h.count(func(s *Stats) {
		if publishes {
			s.Sent += uint64(n)
		} else {
			s.Passed += uint64(n)
		}
	})
	packed, ok := g.packer.Pack(packedHead(g.packed), frame)
	g.packed = packed
	g.sentBytes += int64(n)
	if ok {
		frame = packed
	}
	g.wireBytes += int64(len(frame))
	g.conn.QueueLarge(frame, nil).FlushBlocking()
}

// chunkSize returns the size of the next message. The receiver sees progress only in whole
// messages, so a message should not take longer than chunkTime. The minimum applies to the
// compressed size, because small messages compress less.
func (g *uploader) chunkSize() int64 {
	parts := max(64, int64(time.Since(g.since)/chunkTime))
	ratio := max(1, g.sentBytes/max(1, g.wireBytes))
	return min(max(firstChunk*ratio, g.sentBytes/parts), chunk)
}

// awaitRoom waits for room in the queue. It reports false if the connection has ended.
func (g *uploader) awaitRoom() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for !g.closed {
		if _, bytes := g.conn.Queued(); bytes < maxQueued {
			return true
		}
		g.progress.Wait()
	}
	return false
}

// report records how many bytes a receiver has of a file that this host publishes.
func (g *uploader) report(received uint64) {
	received = max(g.reported, min(received, uint64(g.file.layout.Size)))
	more := received - g.reported
	g.reported = received
	g.h.count(func(s *Stats) {
		if g.hasReported {
			s.Arrived += more
		} else {
			s.Had += more
		}
	})
	g.hasReported = true
}

// Wrote wakes the goroutine that waits for space in the queue.
func (g *uploader) Wrote(*link.Conn, int, int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.progress.Broadcast()
}

// Closed is the last callback.
func (g *uploader) Closed(conn *link.Conn, _ error) {
	g.mu.Lock()
	g.closed = true
	g.todo = nil
	g.progress.Broadcast()
	g.mu.Unlock()
	if g.file != nil {
		g.file.leave(g)
	}
	g.h.mu.Lock()
	g.h.receivers.Add(g.owner, -1)
	g.h.backlogs.Add(g.owner, -g.backlog)
	g.h.mu.Unlock()
	g.h.endConn(conn)
}
