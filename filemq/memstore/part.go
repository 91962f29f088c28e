package memstore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// part is an incomplete file.
type part struct {
	s    *Store
	want filemq.Entry

	// Guarded by s.mu.
	data []byte
	have []filemq.Span // sorted, with gaps between them
	open bool
}

// openPart is an open Partial of a part.
type openPart struct {
	*part
	ended bool // guarded by s.mu
}

// Create implements filemq.Store.
func (s *Store) Create(_ context.Context, want filemq.Entry) (filemq.Partial, error) {
	if err := engine.CheckName(want.Path); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.nameConflict(want.Path); err != nil {
		return nil, err
	}
	old := s.parts[want.Path]
	switch {
	case old != nil && old.open:
		return nil, fmt.Errorf("memstore: %q: %w", want.Path, filemq.ErrBusy)
	case old != nil && old.want.SameContent(&want):
		old.open = true
		return &openPart{part: old}, nil
	case old != nil:
		old.drop()
	}
	if err := s.checkSpace(max(0, want.Size)); err != nil {
		return nil, err
	}
	p := &part{s: s, want: want, open: true}
	s.parts[want.Path] = p
	return &openPart{part: p}, nil
}

// nameConflict returns an error if a file has the name of a needed directory, or the
// reverse. The caller must hold mu.
func (s *Store) nameConflict(path string) error {
	if s.dirs[path] > 0 {
		return fmt.Errorf("memstore: %q is a directory: %w", path, fs.ErrExist)
	}
	for i, c := range path {
		if c != '/' {
			continue
		}
		if f := s.files[path[:i]]; f != nil && !f.entry.Deleted {
			return fmt.Errorf("memstore: %q: %q is a file: %w", path, path[:i], fs.ErrExist)
		}
	}
	return nil
}

// Partials implements filemq.Store.
func (s *Store) Partials(context.Context) ([]filemq.Begun, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []filemq.Begun
	for _, p := range s.parts {
		if !p.open {
			all = append(all, filemq.Begun{Entry: p.want, Have: slices.Clone(p.have)})
		}
	}
	order.Sort(all, func(a, b filemq.Begun) int { return cmp.Compare(a.Entry.Path, b.Entry.Path) })
	return all, nil
}

// drop removes an incomplete file. The caller must hold mu.
func (p *part) drop() {
	p.s.bytes -= int64(len(p.data))
	p.data = nil
	if p.s.parts[p.want.Path] == p {
		delete(p.s.parts, p.want.Path)
	}
}

// Have implements filemq.Partial.
func (h *openPart) Have() []filemq.Span {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	return slices.Clone(h.have)
}

// WriteAt implements filemq.Partial.
func (h *openPart) WriteAt(b []byte, off int64) (int, error) {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	end := off + int64(len(b))
	switch {
	case h.ended:
		return 0, filemq.ErrEnded
	case off < 0 || off > engine.MaxSize:
		return 0, fmt.Errorf("memstore: %w: offset %d", filemq.ErrContent, off)
	case h.want.Size >= 0 && end > h.want.Size:
		return 0, fmt.Errorf("memstore: %w: data ends at byte %d, but the size is %d", filemq.ErrContent, end, h.want.Size)
	}
	if more := end - int64(len(h.data)); more > 0 {
		if err := h.s.checkSpace(more); err != nil {
			return 0, err
		}
		h.data = append(h.data, make([]byte, more)...)
		h.s.bytes += more
	}
	copy(h.data[off:], b)
	h.have = filemq.AddSpan(h.have, filemq.Span{Start: off, End: end})
	return len(b), nil
}

// ReadAt implements filemq.Partial.
func (h *openPart) ReadAt(b []byte, off int64) (int, error) {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	if h.ended {
		return 0, filemq.ErrEnded
	}
	there := filemq.Within(h.have, off)
	if there == 0 {
		return 0, io.ErrUnexpectedEOF
	}
	n := copy(b, h.data[off:off+there])
	if n < len(b) {
		return n, io.ErrUnexpectedEOF
	}
	return n, nil
}

// Commit implements filemq.Partial.
func (h *openPart) Commit(_ context.Context, is filemq.Entry) (filemq.Entry, error) {
	s := h.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if h.ended {
		return filemq.Entry{}, filemq.ErrEnded
	}
	entry, err := h.verify(&is)
	if err != nil {
		h.ended = true
		h.open = false
		h.drop()
		return filemq.Entry{}, err
	}
	if err := s.nameConflict(h.want.Path); err != nil {
		h.end()
		return filemq.Entry{}, err
	}
	data := h.data
	h.ended = true
	h.drop()
	s.set(&file{entry: entry, data: data})
	return entry, nil
}

// verify returns the entry of the content, or what is wrong with it. The caller must hold
// mu.
func (h *openPart) verify(is *filemq.Entry) (filemq.Entry, error) {
	got := entryOf(h.want.Path, h.data, is.ModTime)
	if got.ModTime.IsZero() {
		got.ModTime = h.want.ModTime
	}
	whole := got.Size == 0 || slices.Equal(h.have, []filemq.Span{{Start: 0, End: got.Size}})
	for _, e := range []*filemq.Entry{&h.want, is} {
		hasOtherSize := e.Size != filemq.Unknown && e.Size != got.Size
		switch {
		case e.Path != got.Path:
			return got, fmt.Errorf("memstore: %q: %w: expected the name %q", got.Path, filemq.ErrContent, e.Path)
		case !whole || hasOtherSize:
			return got, fmt.Errorf("memstore: %q: %w: %d bytes in the ranges %v, expected %d", got.Path, filemq.ErrContent, got.Size, h.have, e.Size)
		case !e.SHA256.IsZero() && e.SHA256 != got.SHA256:
			return got, fmt.Errorf("memstore: %q: %w: SHA-256 %s, expected %s", got.Path, filemq.ErrContent, got.SHA256, e.SHA256)
		}
	}
	return got, nil
}

// Close implements filemq.Partial.
func (h *openPart) Close() error {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	h.end()
	return nil
}

// end closes h, and keeps the part if it can be resumed. The caller must hold mu.
func (h *openPart) end() {
	if h.ended {
		return
	}
	h.ended = true
	h.open = false
	if h.want.Size < 0 || h.want.SHA256.IsZero() || len(h.have) == 0 {
		h.drop()
	}
}

// Discard implements filemq.Partial.
func (h *openPart) Discard() error {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	if !h.ended {
		h.ended = true
		h.open = false
		h.drop()
	}
	return nil
}
