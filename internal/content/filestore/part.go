package filestore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// part is a partial file. It is stored in the internal directory as a data file, with the bytes at
// their final offsets, and later also a metadata file with the entry and the received ranges.
type part struct {
	want       filemq.Entry
	audience   string        // see Store.AudienceOf
	have       []filemq.Span // the ranges that have arrived; only set while writer is nil
	sequential bool          // have is the whole data file: see partMeta
	writer     *partial      // the open Partial, or nil
	order      uint64        // number in the order of creation
}

// partNames returns the names of the two files of a part, in partDirName. name may have
// any length and spelling.
func partNames(name string) (data, notes string) {
	sum := sha256.Sum256([]byte(name))
	key := hex.EncodeToString(sum[:16])
	return key + dataSuffix, key + metaSuffix
}

const (
	dataSuffix = ".data"
	metaSuffix = ".have"
)

// isResumable reports whether an incomplete file can be recognized later.
func isResumable(want *filemq.Entry) bool { return want.Size >= 0 && !want.SHA256.IsZero() }

// mayMatch reports whether a partial file could belong to want, because one of the digests is unknown.
func (p *part) mayMatch(want *filemq.Entry) bool {
	lacksDigest := p.want.SHA256.IsZero() || want.SHA256.IsZero()
	return p.want.Size == want.Size && lacksDigest
}

// loadParts finds the incomplete files of an earlier Store, and removes unusable ones.
func (s *Store) loadParts() error {
	type left struct {
		name string
		info fs.FileInfo
	}
	var notes []left
	files := map[string]int64{} // the size of each file
	err := s.partDir.list(".", func(info fs.FileInfo) {
		name := info.Name()
		if strings.HasSuffix(name, newLinkSuffix) {
			files[name] = 0
		}
		if !info.Mode().IsRegular() {
			return
		}
		files[name] = info.Size()
		s.removeNotedCopy(info)
		if strings.HasSuffix(name, metaSuffix) {
			notes = append(notes, left{name, info})
		}
	})
	if err != nil {
		return err
	}
	order.Sort(notes, func(a, b left) int { return a.info.ModTime().Compare(b.info.ModTime()) })
	for _, n := range notes[max(0, len(notes)-s.cfg.Partials):] {
		p := s.partDir.readMeta(n.name)
		if p == nil || s.rules.check(p.want.Path) != nil {
			continue
		}
		data, name := partNames(p.want.Path)
		size, ok := files[data]
		if !ok || name != n.name {
			continue
		}
		file, err := s.partDir.root.OpenFile(data, os.O_RDWR|nonblock, 0)
		if errors.Is(err, fs.ErrPermission) {
			continue // another user has left it, so it could never be completed
		}
		_ = file.Close() // it may be nil, and was not written
		if p.sequential && size > 0 {
			p.have = []filemq.Span{{Start: 0, End: size}}
		}
		p.have = clipSpans(p.have, min(size, p.want.Size))
		s.partCount++
		p.order = s.partCount
		s.parts[p.want.Path] = p
		delete(files, data)
		delete(files, name)
	}
	for name := range files {
		_ = s.partDir.discard(name) // the next Open tries again
	}
	return nil
}

// discard removes a file, if it exists.
func (f directory) discard(name string) error {
	err := f.root.Remove(filepath.FromSlash(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// clipSpans drops ranges beyond the end of a file.
func clipSpans(spans []filemq.Span, size int64) (kept []filemq.Span) {
	for _, s := range spans {
		kept = filemq.AddSpan(kept, filemq.Span{Start: s.Start, End: min(s.End, size)})
	}
	return kept
}

// Partials implements filemq.Store.
func (s *Store) Partials(context.Context) ([]filemq.Begun, error) {
	if err := s.checkOpen(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []filemq.Begun
	for _, p := range s.parts {
		if p.writer == nil {
			all = append(all, filemq.Begun{Entry: p.want, Have: slices.Clone(p.have)})
		}
	}
	order.Sort(all, func(a, b filemq.Begun) int { return cmp.Compare(a.Entry.Path, b.Entry.Path) })
	return all, nil
}

// AudienceOf returns the Terms.Audience of a partial file, which is empty if an earlier release has left it.
func (s *Store) AudienceOf(name string) (audience string, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.parts[name]; p != nil {
		return p.audience, true
	}
	return "", false
}

// Create implements filemq.Store. The error matches filemq.ErrFull if the file exceeds the
// remaining space.
func (s *Store) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if s.memory != nil {
		return s.createInMemory(ctx, want)
	}
	return s.CreateWith(want, fileguard.Terms{})
}

// CreateWith is like Create, on the terms of a sender.
func (s *Store) CreateWith(want filemq.Entry, terms fileguard.Terms) (Partial, error) {
	return s.create(want, &terms, false)
}

// Resume is like CreateWith, for a caller that verifies the ranges that Have returns. It also resumes a
// partial file of the same size if either SHA-256 is unknown, and Close keeps such a file.
func (s *Store) Resume(want filemq.Entry, terms fileguard.Terms) (Partial, error) {
	return s.create(want, &terms, want.Size >= 0)
}

func (s *Store) create(want filemq.Entry, terms *fileguard.Terms, verified bool) (Partial, error) {
	if err := s.mayCreate(&want, terms); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.checkOpen(); err != nil {
		return nil, err
	}
	old := s.parts[want.Path]
	if old != nil && old.writer != nil {
		return nil, fmt.Errorf("dirstore: %q: %w", want.Path, filemq.ErrBusy)
	}
	p := &partial{s: s, part: &part{want: want, audience: terms.Audience}, hash: newIncrementalHash(!verified && lacksSHA1(&want)), resumable: verified || isResumable(&want)}
	p.hash.singleThreaded = fewCPUs && verified && want.SHA256.IsZero() // the sender is hashing too
	p.data, p.name = partNames(want.Path)
	flag := os.O_RDWR | os.O_CREATE | nonblock
	isSame := old != nil && old.want.SameContent(&want)
	mayBeSame := old != nil && verified && old.mayMatch(&want)
	if isSame || mayBeSame {
		p.have = old.have
		p.unsaved = slices.Clone(old.have)
		p.exists = true
	} else {
		if old != nil {
			if err := s.dropPart(want.Path); err != nil {
				return nil, err
			}
		}
		flag |= os.O_EXCL
	}
	if err := s.checkSpace(&want, p.have); err != nil {
		return nil, err
	}
	file, err := s.partDir.root.OpenFile(p.data, flag, ownerFileBits)
	if errors.Is(err, fs.ErrExist) && s.dropPart(want.Path) == nil {
		file, err = s.partDir.root.OpenFile(p.data, flag, ownerFileBits) // an old file that could not be removed
	}
	if err != nil {
		return nil, wrap(want.Path, err)
	}
	p.file = file
	p.sequential = true
	if p.exists {
		_ = file.Chmod(ownerFileBits) // release 0.4.0 made it more readable; some file systems have no modes
		info, err := file.Stat()
		p.sequential = err == nil && info.Size() == filemq.Within(p.have, 0) && len(p.have) <= 1
	}
	s.partCount++
	p.part.order = s.partCount
	p.part.writer = p
	s.parts[want.Path] = p.part
	s.dropOldest()
	return p, nil
}

// lacksSHA1 reports whether a file's SHA-1 must be computed during the download. A server that
// sends no SHA-256 may expect it in the cache list.
func lacksSHA1(want *filemq.Entry) bool {
	needsSHA1 := want.SHA256.IsZero() || want.Size < sha1Below
	return want.SHA1.IsZero() && needsSHA1
}

// mayCreate returns an error if the store refuses a file.
func (s *Store) mayCreate(want *filemq.Entry, terms *fileguard.Terms) error {
	switch {
	case s.cfg.ReadOnly:
		return errReadOnly
	case want.Deleted || want.Size < filemq.Unknown || want.Size > engine.MaxSize:
		return fmt.Errorf("dirstore: %q: %w: the entry is a deletion or has an invalid size (%d bytes)", want.Path, filemq.ErrContent, want.Size)
	case s.index.count() >= s.cfg.Files && !s.index.has(want.Path):
		return fmt.Errorf("dirstore: %q: %w: the limit of %d files has been reached", want.Path, filemq.ErrFull, s.cfg.Files)
	}
	if err := cmp.Or(s.checkLink(want), s.checkEnd(want.Size)); err != nil { // before a conflict makes the caller remove anything
		return err
	}
	if err := s.Moved(); err != nil {
		return wrap(want.Path, err)
	}
	if err := s.Conflict(want.Path); !errors.Is(err, errSpelling) {
		return err
	}
	if err := s.FollowRename(*want, terms.BeforeRename); err != nil {
		return err
	}
	return s.Conflict(want.Path)
}

// dropPart removes an incomplete file. The caller must hold mu.
func (s *Store) dropPart(name string) error {
	delete(s.parts, name)
	data, notes := partNames(name)
	return errors.Join(s.partDir.discard(data), s.partDir.discard(notes))
}

// dropOldest removes the oldest idle part if there are too many. The caller must hold mu.
func (s *Store) dropOldest() {
	if len(s.parts) > s.cfg.Partials {
		s.makeRoom("", 1, func(*part) int64 { return 1 })
	}
}

// dropOrWarn is like dropPart, but logs the error.
func (s *Store) dropOrWarn(name string) {
	if err := s.dropPart(name); err != nil {
		s.log.Warn("cannot remove partial file", "file", name, "error", err)
	}
}
