package pieces

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
)

// A receiver with an older version copies the matching ranges into the partial file before it
// requests any piece. The download then proceeds like a resumed one: each piece is verified against
// its digest, and is requested in full on a mismatch. Correctness therefore depends neither on the
// chunk list nor on the old version staying unchanged.
//
// That costs each end another pass over the file, so a caller that can repeat a download leaves it out
// at first, and relies on the digest of the whole file: see Job.TrustsChunks.

// chunkerIdentity is the ZMTP identity of both ends. It names the way that they cut files into chunks. Release 0.11.0
// exchanges chunk lists only with a peer that has it.
const chunkerIdentity = "gear"

// reuseOld copies the matching ranges of the old version into the partial file, and returns the
// piece digests if wantsSums is set. It returns nil if there is no old version, or if the publisher
// does not provide a chunk list.
func (g *Get) reuseOld(ctx context.Context, s *source, wantsSums bool) (sums []byte, err error) {
	if g.job.Old == nil {
		return nil, nil
	}
	old, err := g.job.Old()
	if err != nil {
		return nil, nil
	}
	defer old.Close() // opened read-only
	cutting, stopCutting := context.WithCancel(ctx)
	defer stopCutting()
	var older []deltaChunk
	var work sync.WaitGroup
	work.Go(func() {
		// After a read error, the chunks before it can still be used.
		older, _ = cutChunks(cutting, io.NewSectionReader(old, 0, old.Entry().Size), g.layout.Size)
	})
	sums, newer, err := g.fetchChunks(ctx, s.holder, wantsSums)
	if err != nil {
		stopCutting()
	}
	work.Wait()
	if err != nil {
		g.h.cfg.Logger.Debug("cannot use the old version for a delta update", "file", g.job.Name, "error", err)
		return nil, context.Cause(ctx)
	}
	return sums, g.copyMatches(ctx, old, findMatches(newer, older))
}

// copyMatches copies the ranges that the part lacks, until the old version cannot be read.
func (g *Get) copyMatches(ctx context.Context, old io.ReaderAt, matches []deltaMatch) error {
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	have := g.job.Part.Have()
	for _, m := range matches {
		for at := filemq.Within(have, m.New); at < m.Size; at += chunk {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			b := buf[:min(chunk, m.Size-at)]
			if n, _ := old.ReadAt(b, m.Old+at); n < len(b) {
				return nil // the rest comes over the network
			}
			if _, err := g.job.Part.WriteAt(b, m.New+at); err != nil {
				return err
			}
		}
	}
	return nil
}

// cut returns the list of the chunks of a file. The first call reads the whole file.
func (f *file) cut(ctx context.Context) ([]byte, error) {
	f.chunksMu.Lock()
	defer f.chunksMu.Unlock()
	f.mu.Lock()
	list, size, publishes := f.chunks, f.layout.Size, f.publishes
	f.mu.Unlock()
	switch {
	case list != nil:
		return list, nil
	case !publishes:
		return nil, errNotPublisher
	}
	chunks, err := cutChunks(ctx, io.NewSectionReader(f, 0, size), size)
	if err != nil {
		return nil, err
	}
	list = appendChunks(nil, chunks)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.chunks = list
	return list, nil
}

var errNotPublisher = errors.New("pieces: only a publisher provides the chunk list of a file")

// ReadAt implements io.ReaderAt, for ranges within the file.
func (f *file) ReadAt(b []byte, off int64) (int, error) {
	if err := f.read(b, off); err != nil {
		return 0, err
	}
	return len(b), nil
}

// handleCut sends the chunks of the file.
func (g *uploader) handleCut() {
	list, err := g.file.cut(g.h.ctx)
	if err != nil {
		g.send(&swarm.Msg{Kind: swarm.No, Piece: swarm.WholeFile, Reason: err.Error()})
		return
	}
	frame := (&swarm.Msg{Kind: swarm.Chunks, Data: list}).Append(nil)
	// Padding produces identical chunks, which compress well. g.packer belongs to another
	// goroutine.
	if packed, ok := g.newPacker().Pack(packedHead(nil), frame); ok {
		frame = packed
	}
	g.conn.Queue(frame, nil)
}
