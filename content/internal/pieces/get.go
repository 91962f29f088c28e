package pieces

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/link"
)

// discardPartial requests a whole piece again, because the part that had arrived may be
// wrong.
func (g *Get) discardPartial(s *source, piece int) {
	g.writeMu.Lock()
	g.resumedBytes -= g.reused[piece]
	g.bytes -= g.reused[piece]
	delete(g.reused, piece)
	g.writeMu.Unlock()
	g.step(func(fx *swarm.Effects) {
		delete(g.gaps, piece)
		g.fetch.Spoilt(g.now(), s.number, piece, fx)
	})
}

// Job describes a file to download.
type Job struct {
	// Name is the published name of the file.
	Name string
	// Want contains the size and the SHA-256 of the file.
	Want filemq.Entry
	// Digest delivers the SHA-256 if it was unknown at the start. In that case, Want.SHA256 is an
	// early id, and the download cannot complete until the digest arrives. If nil, Want contains
	// the SHA-256.
	Digest <-chan filemq.SHA256
	// Part stores the pieces. Any pieces that it already contains are verified.
	Part filemq.Partial
	// Old opens another version of the file. Ranges that it shares with the new version are copied
	// from it instead of being downloaded. If Old is nil or fails, the whole file is downloaded.
	Old func() (filemq.Content, error)
	// TrustsChunks leaves it to Commit to verify what is copied from Old. If that finds the wrong
	// content, the caller must repeat the download without it.
	TrustsChunks bool
	// IsPrivate keeps other peers from downloading what has arrived, and from being redirected to this host.
	IsPrivate bool
	// RoundTrip is the round-trip time to the publisher before the download, or 0 if it is unknown.
	RoundTrip time.Duration
	// Progress is called with the number of bytes that have arrived, by one goroutine at
	// a time.
	Progress func(received int64)
	// Commit is called when the file is complete, to give it its final name.
	Commit func() error
}

// Get is a download in progress. Call Ask before Run.
type Get struct {
	h      *Host
	job    Job
	layout swarm.Layout
	ctx    context.Context
	stop   context.CancelCauseFunc
	start  time.Time
	work   sync.WaitGroup // dials and open connections

	publisherMu    virtual.Mutex // locked while a publisher is added
	file           *file         // written under publisherMu, before fetch is set; nil if the download is private
	servesIncoming bool          // written with file; true if other peers may download what has arrived

	writeMu      sync.Mutex
	have         []bool        // guarded by writeMu
	inFlight     map[int]int   // guarded by writeMu; number of sources that are sending a missing piece
	bytes        int64         // guarded by writeMu; number of bytes that have arrived
	resumedBytes int64         // guarded by writeMu; number of bytes that were already present
	reused       map[int]int64 // guarded by writeMu; bytes already present in incomplete pieces

	mu              sync.Mutex
	fetch           *swarm.Fetch         // guarded by mu; nil before a publisher has answered
	sources         map[int]*source      // guarded by mu; by number in fetch
	queue           []*link.Conn         // guarded by mu; connections to flush
	noPublisher     bool                 // guarded by mu; the last result of fetch.Alone
	ended           bool                 // guarded by mu; no new connections or requests
	id              filemq.SHA256        // guarded by mu; identifies the file in requests: its SHA-256, or the early id
	early           bool                 // guarded by mu; id is an early id
	sums            []byte               // guarded by mu; digests of all pieces; nil while the publisher is the only source
	fetchingDigests bool                 // guarded by mu; requestDigests is running
	pendingHolders  []*source            // guarded by mu; holders to connect to when sums is known
	gaps            map[int][]deltaRange // guarded by mu; ranges missing from partly present pieces
}

// Get prepares the download of a file of 1 to swarm.MaxSize bytes.
func (h *Host) Get(job Job) *Get {
	g := &Get{h: h, job: job, id: job.Want.SHA256, early: job.Digest != nil, layout: swarm.LayoutOf(job.Want.Size), start: time.Now(), sources: map[int]*source{}, inFlight: map[int]int{}}
	g.reused = map[int]int64{}
	g.gaps = map[int][]deltaRange{}
	g.ctx, g.stop = context.WithCancelCause(h.ctx)
	return g
}

// Had returns the number of correct bytes that were already present before the transfer, in the
// partial file or in the old version.
func (g *Get) Had() int64 {
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	return g.resumedBytes
}

// holderPort returns the port to announce in a WANT. A leaf or a private download announces none, so that
// no source redirects other receivers to it.
func (g *Get) holderPort() uint16 {
	if g.h.cfg.IsLeaf || g.job.IsPrivate {
		return 0
	}
	return g.h.Port()
}

func (g *Get) now() mono.Time { return mono.Time(time.Since(g.start)) + 1 }

func (g *Get) readPart(b []byte, off int64) error {
	n, err := g.job.Part.ReadAt(b, off)
	if n == len(b) {
		return nil
	}
	return errors.Join(err, io.ErrUnexpectedEOF)
}

// Run blocks until the file is committed, the download fails, or ctx ends, and then closes all
// connections. Pieces that were received remain in the partial file.
func (g *Get) Run(ctx context.Context) error {
	err := g.wait(ctx)
	g.stop(err)
	g.mu.Lock()
	g.ended = true
	for _, s := range g.sources {
		s.conn.Close()
	}
	g.mu.Unlock()
	g.work.Wait()
	switch {
	case err != nil && g.servesIncoming:
		g.file.stop()
		return err
	case err != nil:
		return err
	case g.servesIncoming:
		return g.file.commitName(g.job.Commit)
	}
	return g.job.Commit()
}

// checkInterval is the interval between progress checks.
const checkInterval = 100 * time.Millisecond

var errDone = errors.New("pieces: download complete")

func (g *Get) wait(ctx context.Context) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		stuck := false
		g.step(func(fx *swarm.Effects) {
			g.stopIfDone()
			if g.noPublisher && g.servesIncoming {
				g.fetch.Meet(g.now(), g.file.requesters(), fx)
			}
			g.fetch.Tick(g.now(), fx)
			stuck = g.fetch.Stuck(g.now())
		})
		select {
		case <-g.ctx.Done():
			if err := context.Cause(g.ctx); !errors.Is(err, errDone) {
				return err
			}
			return nil
		default:
		}
		if stuck {
			return errStuck
		}
		select {
		case <-tick.C:
		case sha256 := <-g.job.Digest:
			g.identify(sha256)
		case <-g.ctx.Done():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// identify handles the SHA-256 of a file that was announced early.
func (g *Get) identify(sha256 filemq.SHA256) {
	g.h.Identify(g.job.Name, g.job.Want.SHA256, sha256)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.id = sha256
	g.early = false
}

// stopIfDone ends the transfer if all pieces have arrived. The caller must hold mu.
func (g *Get) stopIfDone() {
	if g.fetch.Left() == 0 && !g.early {
		g.stop(errDone)
	}
}

// step calls the fetch and performs its effects.
func (g *Get) step(do func(*swarm.Effects)) {
	g.mu.Lock()
	fx := &swarm.Effects{}
	do(fx)
	if alone := g.fetch.Alone(); alone != g.noPublisher {
		g.noPublisher = alone
		if g.servesIncoming {
			g.queue = append(g.queue, g.file.setPublisherGone(alone)...)
		}
	}
	for _, i := range fx.Drops {
		if s := g.sources[i]; s != nil {
			s.conn.Close()
		}
	}
	for _, i := range fx.Dials {
		g.pendingHolders = append(g.pendingHolders, &source{g: g, holder: g.fetch.Source(i), number: i})
	}
	g.dialPendingHolders()
	for _, l := range fx.Losses {
		g.send(l.Source, &swarm.Msg{Kind: swarm.Without, Holders: []swarm.Holder{l.Lost}})
	}
	for _, i := range fx.Looks {
		g.send(i, &swarm.Msg{Kind: swarm.Look})
	}
	for _, r := range fx.Asks {
		g.send(r.Source, g.request(r))
	}
	flush := g.queue
	g.queue = nil
	g.mu.Unlock()
	for _, conn := range flush {
		conn.Flush()
	}
}

// send queues a message. The caller must hold mu.
func (g *Get) send(to int, m *swarm.Msg) {
	if s := g.sources[to]; s != nil {
		s.conn.Queue(m.Append(nil), nil)
		if !slices.Contains(g.queue, s.conn) {
			g.queue = append(g.queue, s.conn)
		}
	}
}

// begin handles the start of a piece from s. It returns the digests, if they are known,
// and the requested ranges, or nil for the whole piece. asked is false if it was not requested.
func (g *Get) begin(s *source, piece int) (sums []byte, gaps []deltaRange, asked bool) {
	g.mu.Lock()
	asked = g.fetch.Asked(s.number, piece)
	sums = g.sums
	gaps = s.gaps[piece]
	delete(s.gaps, piece)
	g.mu.Unlock()
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	if asked && !g.have[piece] {
		g.inFlight[piece]++
	}
	return sums, gaps, asked
}

// write writes a part of a piece, unless the piece is complete.
func (g *Get) write(piece int, b []byte, off int64) error {
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	if g.have[piece] {
		return nil
	}
	_, err := g.job.Part.WriteAt(b, off)
	return err
}

// arrived handles a complete and correct piece.
func (g *Get) arrived(s *source, piece int) {
	isNew, received := g.markPiece(piece)
	if isNew && g.servesIncoming {
		g.file.pieceArrived(piece)
	}
	g.step(func(fx *swarm.Effects) {
		if received < 0 {
			g.fetch.Spoilt(g.now(), s.number, piece, fx)
			return
		}
		g.fetch.Got(g.now(), s.number, piece, fx)
		g.stopIfDone()
		if len(fx.Asks) == 0 && g.fetch.Left() > 0 {
			return // the progress is sent with the next requests
		}
		for _, s := range g.sources {
			if s.publishes {
				s.reportProgress(received)
			}
		}
	})
}

// markPiece records a complete piece, and returns the number of bytes that have arrived.
// It returns -1 if two sources sent the piece at the same time and one of them has
// overwritten it with wrong data.
func (g *Get) markPiece(piece int) (isNew bool, received int64) {
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	if g.have[piece] {
		return false, g.bytes
	}
	off, n := g.layout.Span(piece)
	if g.inFlight[piece] > 1 {
		sum := newPieceDigest()
		if err := sum.read(g.readPart, off, n); err != nil || !sum.matches(g.digests(), piece) {
			return false, -1
		}
	}
	delete(g.inFlight, piece)
	g.have[piece] = true
	g.bytes += n - g.reused[piece]
	delete(g.reused, piece)
	g.job.Progress(g.bytes)
	return true, g.bytes
}
