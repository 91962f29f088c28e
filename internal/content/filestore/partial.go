package filestore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Partial is a filemq.Partial that can be committed on the terms of a sender.
type Partial interface {
	filemq.Partial
	fileguard.Partial
}

// partial is an incomplete file that is being written. It implements Partial.
type partial struct {
	s         *Store
	data      string // name of the data file
	modes     string // Entry.Modes, set by Commit
	target    string // set by Commit if it is a symbolic link
	resumable bool   // a later Create or Resume can resume it
	separates bool   // it replaces an identical file on purpose: see Store.separate
	file      *os.File

	mu    sync.Mutex
	part  *part         // guarded by mu
	have  []filemq.Span // guarded by mu
	ended bool          // guarded by mu

	hash  *incrementalHash
	dirty int // number of bytes since startWriteback; used only by the goroutine that writes

	partMeta
}

// writebackEvery is the number of bytes after which writeback is started, so that disk writes
// overlap with the download.
const writebackEvery = 8 << 20

// Have implements filemq.Partial.
func (p *partial) Have() []filemq.Span {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.have)
}

// WriteAt implements filemq.Partial. The error matches filemq.ErrFull if the disk is full.
func (p *partial) WriteAt(b []byte, off int64) (int, error) {
	want := &p.part.want
	end := off + int64(len(b))
	switch {
	case p.isEnded():
		return 0, filemq.ErrEnded
	case off < 0 || off > engine.MaxSize || end > engine.MaxSize:
		return 0, fmt.Errorf("dirstore: %q: %w: offset %d", want.Path, filemq.ErrContent, off)
	case want.Size >= 0 && end > want.Size:
		return 0, fmt.Errorf("dirstore: %q: %w: data ends at byte %d, but the size is %d", want.Path, filemq.ErrContent, end, want.Size)
	}
	if err := p.s.checkEnd(end); err != nil {
		return 0, wrap(want.Path, err)
	}
	if err := p.beforeWrite(off); err != nil {
		return 0, wrap(want.Path, err)
	}
	n, err := p.hash.write(b, off, func() (int, error) { return p.s.writerOf(p.file).WriteAt(b, off) })
	p.dirty += n
	if p.dirty >= writebackEvery {
		p.dirty = 0
		startWriteback(p.file)
	}
	if n > 0 {
		if err2 := p.add(b[:n], off); err == nil {
			err = err2
		}
	}
	return n, wrap(want.Path, err)
}

// add records that bytes have arrived.
func (p *partial) add(b []byte, off int64) error {
	s := filemq.Span{Start: off, End: off + int64(len(b))}
	p.mu.Lock()
	p.have = filemq.AddSpan(p.have, s)
	many := len(p.have) > maxSpans
	there := filemq.Within(p.have, 0)
	p.mu.Unlock()
	p.hash.wrote(p.file, there)
	if many {
		return fmt.Errorf("%w: the file consists of more than %d separate ranges", filemq.ErrFull, maxSpans)
	}
	return p.wrote(s)
}

// ReadAt implements filemq.Partial. It also works while Commit verifies the file.
func (p *partial) ReadAt(b []byte, off int64) (int, error) {
	p.mu.Lock()
	there := filemq.Within(p.have, off)
	p.mu.Unlock()
	n, err := p.file.ReadAt(b[:min(there, int64(len(b)))], off)
	switch {
	case errors.Is(err, fs.ErrClosed):
		err = filemq.ErrEnded
	case err == nil && n < len(b):
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

func (p *partial) isEnded() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ended
}

// end marks p as ended. It reports false if it was ended before.
func (p *partial) end() bool {
	defer p.hash.halt()
	p.mu.Lock()
	defer p.mu.Unlock()
	was := p.ended
	p.ended = true
	return !was
}

// Close implements filemq.Partial.
func (p *partial) Close() error {
	if !p.end() {
		return nil
	}
	return p.keep()
}

// keep closes the files, so that a later Create can resume the part.
func (p *partial) keep() error {
	if !p.resumable || len(p.have) == 0 {
		return p.discard()
	}
	err := errors.Join(p.saveMeta(), p.file.Close())
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	p.part.have = p.have
	p.part.writer = nil
	p.s.dropOldest()
	return wrap(p.part.want.Path, err)
}

// Discard implements filemq.Partial.
func (p *partial) Discard() error {
	if !p.end() {
		return nil
	}
	return p.discard()
}

func (p *partial) discard() error {
	err := p.file.Close()
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	return wrap(p.part.want.Path, errors.Join(err, p.s.dropPart(p.part.want.Path)))
}

// Commit implements filemq.Partial. Concurrent calls are committed in groups, which share flushes.
func (p *partial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	return p.CommitWith(ctx, is, fileguard.Terms{})
}

// CommitWith implements Partial.
func (p *partial) CommitWith(ctx context.Context, is filemq.Entry, terms fileguard.Terms) (filemq.Entry, error) {
	if !p.end() {
		return filemq.Entry{}, filemq.ErrEnded
	}
	p.modes = is.Modes
	entry, err := p.verify(ctx, &is)
	if errors.Is(err, filemq.ErrContent) {
		return filemq.Entry{}, errors.Join(err, p.discard())
	}
	isStored := false
	if err == nil {
		isStored, err = p.s.commitFile(ctx, p, &entry, &terms)
	}
	if !isStored {
		return filemq.Entry{}, errors.Join(wrap(is.Path, err), p.keep())
	}
	return entry, wrap(is.Path, err)
}

// verify computes the digests of the file, and checks them and the ranges.
func (p *partial) verify(ctx context.Context, is *filemq.Entry) (filemq.Entry, error) {
	want := &p.part.want
	got := filemq.Entry{Path: want.Path, ModTime: is.ModTime, SHA1: want.SHA1}
	if got.ModTime.IsZero() {
		got.ModTime = want.ModTime
	}
	size := max(want.Size, is.Size)
	if size == filemq.Unknown && len(p.have) > 0 {
		size = p.have[len(p.have)-1].End
	}
	if filemq.Within(p.have, 0) != max(size, 0) || len(p.have) > 1 {
		return got, fmt.Errorf("dirstore: %q: %w: the size is %d bytes, but the received ranges are %v", got.Path, filemq.ErrContent, size, p.have)
	}
	sum := p.hash.digests(size)
	if err := sum.read(ctx, p.file, size); err != nil {
		return got, err
	}
	sum.fill(&got)
	if treeentry.IsLink(is.SHA256) {
		if err := p.verifyLink(is, &got); err != nil {
			return got, err
		}
	}
	for _, e := range []*filemq.Entry{want, is} {
		switch {
		case e.Path != got.Path:
			return got, fmt.Errorf("dirstore: %q: %w: expected the name %q", got.Path, filemq.ErrContent, e.Path)
		case e.Size != filemq.Unknown && e.Size != got.Size:
			return got, fmt.Errorf("dirstore: %q: %w: %d bytes, expected %d", got.Path, filemq.ErrContent, got.Size, e.Size)
		case !e.SHA256.IsZero() && e.SHA256 != got.SHA256:
			return got, fmt.Errorf("dirstore: %q: %w: SHA-256 %s, expected %s", got.Path, filemq.ErrContent, got.SHA256, e.SHA256)
		}
	}
	return got, nil
}
