package pieces

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

var (
	errStuck         = errors.New("pieces: the publisher has left or changed the file, and no other peer has the rest: the partial file is kept, and the transfer resumes when the file is published again")
	errNoAnswer      = fmt.Errorf("%w: timed out waiting for the publisher", filemq.ErrPieces)
	errDigestsDiffer = errors.New("pieces: the piece digests do not match those sent by the first publisher")
)

// answerTimeout is how long a publisher may take to confirm that it has a file.
const answerTimeout = time.Minute

// Ask adds a publisher of the file as a source of pieces, along with any holders that it later
// redirects to. The error matches filemq.ErrPieces if the publisher cannot serve pieces.
//
// While the publisher is the only source, only the complete file is verified, because computing the
// piece digests would make both ends read the file a second time.
func (g *Get) Ask(ctx context.Context, from filemq.Origin) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(g.ctx, func() { cancel(context.Cause(g.ctx)) })()
	s := &source{g: g, holder: swarm.Holder{Addr: from.Addr, Key: from.Key}, publishes: true, number: -1, answer: make(chan error, 1)}
	if g.isAsked(s.holder) {
		return nil
	}
	if err := s.dial(ctx); err != nil {
		return fmt.Errorf("%w: %w", filemq.ErrPieces, err)
	}
	// Wait without the lock: a publisher that does not answer must not delay the others.
	err := await(ctx, answerTimeout, s.answer)
	var sums []byte
	if err == nil && g.hasStarted() {
		sums, err = g.fetchDigests(ctx, s.holder)
	}
	if err != nil {
		s.conn.Close()
		return err
	}
	g.publisherMu.Lock()
	defer g.publisherMu.Unlock()
	if g.isAsked(s.holder) { // another call has added it
		s.conn.Close()
		return nil
	}
	if err := g.prepare(ctx, s, sums); err != nil {
		s.conn.Close()
		return err
	}
	had := g.present()
	g.step(func(fx *swarm.Effects) {
		s.number = g.fetch.Publisher(g.now(), s.holder, fx)
		g.sources[s.number] = s
		g.fetch.Peers(g.now(), s.peers, fx)
		if len(s.peers) > 0 {
			g.requestDigests()
		}
		s.reportProgress(had)
		if g.ended {
			s.conn.Close()
		}
		if s.closed {
			g.fetch.Lost(g.now(), s.number, fx)
		}
	})
	return nil
}

// present returns the number of bytes that no longer need to be requested. A publisher that joins
// the download counts them as already present.
func (g *Get) present() int64 {
	g.mu.Lock()
	gaps := maps.Clone(g.gaps)
	g.mu.Unlock()
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	n := g.bytes
	for piece, missing := range gaps {
		if _, size := g.layout.Span(piece); !g.have[piece] {
			n += size - bytesIn(missing) - g.reused[piece]
		}
	}
	return n
}

// await waits for an answer.
func await(ctx context.Context, limit time.Duration, answer <-chan error) error {
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case err := <-answer:
		return err
	case <-late.C:
		return errNoAnswer
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// isAsked reports whether a publisher is already a source.
func (g *Get) isAsked(who swarm.Holder) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range g.sources {
		if s.publishes && s.holder == who && !s.closed {
			return true
		}
	}
	return false
}

// hasStarted reports whether a publisher has answered before.
func (g *Get) hasStarted() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.fetch != nil
}

// prepare fetches the piece digests if part of the file is already present, or if other peers have
// pieces. The first call also verifies the partial file. announced contains the digests that s has
// sent, or is nil if they were not requested. The caller must hold publisherMu.
func (g *Get) prepare(ctx context.Context, s *source, announced []byte) error {
	if g.hasStarted() {
		return g.compare(ctx, s.holder, announced)
	}
	isResumed := len(g.job.Part.Have()) > 0
	mustVerify := isResumed || !g.job.TrustsChunks
	sums, err := g.reuseOld(ctx, s, mustVerify || s.hasPeers())
	if err != nil {
		return err
	}
	have := g.job.Part.Have()
	hasOtherReceivers := s.hasPeers()
	needsDigests := hasOtherReceivers || (mustVerify && len(have) > 0)
	if sums == nil && needsDigests {
		if sums, err = g.fetchDigests(ctx, s.holder); err != nil {
			return err
		}
	}
	g.have = make([]bool, g.layout.Count())
	var expected []byte
	if mustVerify {
		expected = sums
	}
	if err := g.verify(ctx, have, expected); err != nil {
		return err
	}
	g.bytes = g.resumedBytes
	if !g.job.IsPrivate {
		for ok := false; !ok; {
			g.file = g.h.file(fileID{g.job.Name, g.job.Want.SHA256})
			g.servesIncoming, ok = g.file.serveWhileIncoming(g.job.Part, g.layout, g.have, sums)
		}
	}
	var seed uint64
	if hasOtherReceivers {
		seed = virtual.Seed(g.h.cfg.Network, "pieces")
	}
	fetch := swarm.NewFetch(g.have, seed)
	fetch.IsDistant = g.job.RoundTrip >= swarm.DistantFrom
	g.mu.Lock()
	g.fetch = fetch
	g.sums = sums
	g.mu.Unlock()
	return nil
}

// hasPeers reports whether a new publisher has named other receivers.
func (s *source) hasPeers() bool {
	s.g.mu.Lock()
	defer s.g.mu.Unlock()
	return len(s.peers) > 0
}

// isIntact reports whether a complete piece in the partial file has its digest. Without sums, it is assumed to.
func (g *Get) isIntact(sum *pieceDigest, sums []byte, piece int) bool {
	if sums == nil {
		return true
	}
	off, n := g.layout.Span(piece)
	return sum.read(g.readPart, off, n) == nil && sum.matches(sums, piece)
}

// verify finds the pieces that are complete and intact. It also records the gaps in
// incomplete pieces. It runs before any source is used.
func (g *Get) verify(ctx context.Context, have []filemq.Span, sums []byte) error {
	sum := newPieceDigest()
	for i := range g.have {
		off, n := g.layout.Span(i)
		if filemq.Within(have, off) < n {
			g.mu.Lock()
			if gaps := gapsOf(have, off, n); bytesIn(gaps) < n {
				g.gaps[i] = gaps
				g.reused[i] = n - bytesIn(gaps)
				g.resumedBytes += g.reused[i]
			}
			g.mu.Unlock()
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if g.isIntact(sum, sums, i) {
			g.have[i] = true
			g.resumedBytes += n
		}
	}
	return nil
}

// compare checks that another publisher has the same digests as the first. The caller
// must hold publisherMu.
func (g *Get) compare(ctx context.Context, who swarm.Holder, announced []byte) (err error) {
	if g.digests() == nil {
		if err := g.getDigests(ctx, who); err != nil {
			return err
		}
	}
	if announced == nil {
		announced, err = g.fetchDigests(ctx, who)
	}
	if err == nil && string(announced) != string(g.digests()) {
		err = errDigestsDiffer
	}
	return err
}

// digests returns the digests of all pieces, or nil if they are not known.
func (g *Get) digests() []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.sums
}

// requestDigests asks a publisher for the digests of all pieces, because other sources
// are about to be used. The caller must hold mu.
func (g *Get) requestDigests() {
	if g.sums != nil || g.fetchingDigests || g.ended {
		return
	}
	g.fetchingDigests = true
	g.work.Go(func() {
		g.publisherMu.Lock()
		err := g.getDigests(g.ctx, swarm.Holder{})
		g.publisherMu.Unlock()
		g.step(func(fx *swarm.Effects) {
			g.fetchingDigests = false
			if err == nil {
				return // step then connects to the holders that sources have listed
			}
			g.h.cfg.Logger.Info("downloading pieces from the publisher only", "file", g.job.Name, "error", err)
			later := g.pendingHolders
			g.pendingHolders = nil
			for _, s := range later {
				g.fetch.Lost(g.now(), s.number, fx)
			}
		})
	})
}

// getDigests requests the digests from the current publishers, or from next if there are none. The
// caller must hold publisherMu.
func (g *Get) getDigests(ctx context.Context, next swarm.Holder) error {
	var from []swarm.Holder
	g.mu.Lock()
	for i := range len(g.sources) {
		if s := g.sources[i]; s != nil && s.publishes && !s.closed {
			from = append(from, s.holder)
		}
	}
	known := g.sums != nil
	g.mu.Unlock()
	if len(from) == 0 && next.Addr.IsValid() {
		from = append(from, next)
	}
	if known {
		return nil
	}
	err := errNoFile
	for _, who := range from {
		var sums []byte
		if sums, err = g.fetchDigests(ctx, who); err != nil {
			continue
		}
		g.mu.Lock()
		g.sums = sums
		g.mu.Unlock()
		if g.servesIncoming {
			g.file.setDigests(sums)
		}
		return nil
	}
	return err
}

// dialPendingHolders connects to the named holders once the digests are known. The caller must
// hold mu.
func (g *Get) dialPendingHolders() {
	switch {
	case len(g.pendingHolders) == 0:
	case g.sums == nil:
		g.requestDigests()
	default:
		for _, s := range g.pendingHolders {
			if !g.ended {
				g.work.Go(s.connectHolder)
			}
		}
		g.pendingHolders = nil
	}
}

var errDigests = fmt.Errorf("%w: wrong number of piece digests", errMessages)

// checkDigests returns an error if sums does not have a digest for each piece.
func (g *Get) checkDigests(sums []byte) error {
	if len(sums) != g.layout.Count()*sha256.Size {
		return errDigests
	}
	return nil
}
