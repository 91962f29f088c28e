package tree

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/app/farm/scratch"
)

// readings is how often a file is read that changes meanwhile.
const readings = 3

// A Snapshot is a copy of a tree, so that a receiver that comes late gets the same files as the
// first. Its methods are safe for concurrent use.
type Snapshot struct {
	Dir     string   // absolute
	Packed  []byte   // the manifest, for Unpack
	Remarks []string // name what was left out, or has changed while it was read

	manifest Manifest
	content  *scratch.File // all files, in the order of the manifest
	size     int64         // of content
}

// Take copies dir, without .git, without what git ignores and without the files that skip names.
// The snapshot must be closed.
func Take(ctx context.Context, dir string, skip ...string) (*Snapshot, error) {
	top, err := filepath.Abs(dir)
	if err == nil {
		top, err = filepath.EvalSymlinks(top)
	}
	if err != nil {
		return nil, err
	}
	l := lister{top: top, ignored: map[string]bool{}}
	for _, name := range skip {
		if info, err := os.Stat(name); err == nil {
			l.skip = append(l.skip, info)
		}
	}
	if err := l.list(ctx, ".", false); err != nil {
		return nil, err
	}
	s := &Snapshot{Dir: top, Remarks: l.remarks}
	if s.content, err = scratch.New(); err != nil {
		return nil, err
	}
	if err := s.fill(ctx, l.entries); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close frees the copy.
func (s *Snapshot) Close() error { return s.content.Close() }

// ID returns a few digits that differ between trees.
func (s *Snapshot) ID() string {
	sum := sha256.Sum256(s.Packed)
	return fmt.Sprintf("t%x", sum[:4])
}

func (s *Snapshot) fill(ctx context.Context, entries []entry) (err error) {
	buf := make([]byte, copyBuffer)
	for _, e := range entries {
		if e.isFile() {
			err := s.addFile(ctx, &e, buf)
			if errors.Is(err, fs.ErrNotExist) {
				continue // It was deleted a moment ago.
			}
			if err != nil {
				return err
			}
		}
		s.size += e.size
		s.manifest.entries = append(s.manifest.entries, e)
	}
	s.Packed, err = s.manifest.pack()
	return err
}

func (s *Snapshot) addFile(ctx context.Context, e *entry, buf []byte) error {
	for range readings {
		changed, err := s.readFile(ctx, e, buf)
		if err != nil || !changed {
			return err
		}
	}
	s.Remarks = append(s.Remarks, e.path+" keeps changing: all workers get it as it was read last")
	return nil
}

// readFile copies a file to the end of the content, and completes its entry.
func (s *Snapshot) readFile(ctx context.Context, e *entry, buf []byte) (changed bool, _ error) {
	f, err := os.Open(filepath.Join(s.Dir, e.path))
	if err != nil {
		return false, err
	}
	defer f.Close()
	before, err := f.Stat()
	if err != nil {
		return false, err
	}
	if _, err := s.content.Seek(s.size, io.SeekStart); err != nil {
		return false, err
	}
	if e.size, e.sum, err = copyAndSum(ctx, s.content, f, before.Size(), buf); err != nil {
		return false, err
	}
	after, err := f.Stat()
	if err != nil {
		return false, err
	}
	e.kind = file
	if after.Mode()&0o100 != 0 {
		e.kind = program
	}
	return after.Size() != e.size || !after.ModTime().Equal(before.ModTime()), nil
}

// Count returns the number of wanted files, and their bytes.
func (s *Snapshot) Count(w Wanted) (files int, bytes int64) {
	for i := range s.manifest.entries {
		if w.has(i) {
			files++
			bytes += s.manifest.entries[i].size
		}
	}
	return files, bytes
}

// Send writes the wanted files, for Manifest.Receive.
func (s *Snapshot) Send(to io.Writer, w Wanted) error {
	packer := newPacker(to)
	buf := make([]byte, copyBuffer)
	var offset int64
	for i := range s.manifest.entries {
		size := s.manifest.entries[i].size
		if w.has(i) {
			if _, err := io.CopyBuffer(packer, io.NewSectionReader(s.content, offset, size), buf); err != nil {
				return err
			}
		}
		offset += size
	}
	return packer.Close()
}
