package tree

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// maxReadAttempts limits how often a file is reread because it changed during the read.
const maxReadAttempts = 3

// A Snapshot is a frozen copy of a tree, so that a worker that joins late receives the same files as
// the first one. Its methods are safe for concurrent use.
type Snapshot struct {
	Dir      string   // absolute
	Packed   []byte   // the manifest, for Unpack
	Order    []byte   // for Manifest.ApplyOrder
	Warnings []string // about skipped or changing files, and ignore rules that were not applied
	Ignored  []string // paths left out because of git, shallowest first; directories end in a slash
	Withheld []string // secrets that were left out, in the same form

	manifest Manifest
	root     *os.Root     // Dir, while it is being read; a file that has become a link cannot lead out of it
	content  *ScratchFile // all file contents, concatenated in manifest order
	size     int64        // length of content, in bytes
}

// A Filter changes which files a snapshot contains.
type Filter struct {
	Skip    []string    // the run's own output files, which are left out silently
	Secrets secrets.Set // always left out
	// Results is the run's results directory, which is left out silently. When it is first used, it
	// must not contain files that would otherwise be sent.
	Results string
	// Include selects ignored paths to send anyway. It selects a stored secret only by its exact path.
	Include Patterns
}

// Take copies dir to a temporary file. By default, it excludes .git, whatever git ignores, and secrets.
// The snapshot must be closed.
func Take(ctx context.Context, dir string, f Filter) (*Snapshot, error) {
	top, err := filepath.Abs(dir)
	if err == nil {
		top, err = filepath.EvalSymlinks(top)
	}
	if err != nil {
		return nil, err
	}
	l := lister{Filter: f, top: top, ignored: map[string]bool{}}
	for _, name := range f.Skip {
		if info, err := os.Stat(name); err == nil {
			l.skip = append(l.skip, info)
		}
	}
	l.results, _ = os.Stat(f.Results) // It usually does not exist yet.
	if err := l.list(ctx, ".", scope{}); err != nil {
		return nil, err
	}
	l.warnUnmatched()
	depth := func(name string) int { return strings.Count(path.Clean(name), "/") }
	order.SortStable(l.leftOut, func(a, b string) int { return depth(a) - depth(b) })
	s := &Snapshot{Dir: top, Warnings: l.warnings, Ignored: l.leftOut, Withheld: l.withheld}
	s.content, err = NewScratchFile()
	if err != nil {
		return nil, err
	}
	if err := s.fill(ctx, l.entries); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close frees the copy.
func (s *Snapshot) Close() error { return s.content.Close() }

// ID returns a short digest of the manifest. Job logs store it.
func (s *Snapshot) ID() string {
	sum := sha256.Sum256(s.Packed)
	return fmt.Sprintf("t%x", sum[:4])
}

func (s *Snapshot) fill(ctx context.Context, entries []entry) (err error) {
	s.root, err = disk.OS.OpenRoot(s.Dir)
	if err != nil {
		return err
	}
	defer s.root.Close() // it was only read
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
	s.Order = s.manifest.encodeOrder()
	s.Packed, err = s.manifest.pack()
	if len(s.Order)+len(s.Packed) > maxPacked {
		s.Order = nil
		s.Warnings = append(s.Warnings, "the file list is too long to include the order of modification, so make may rebuild files on the workers")
	}
	return err
}

func (s *Snapshot) addFile(ctx context.Context, e *entry, buf []byte) error {
	for range maxReadAttempts {
		changed, err := s.readFile(ctx, e, buf)
		if err != nil || !changed {
			return err
		}
	}
	s.Warnings = append(s.Warnings, e.path+" keeps changing: all workers get the version that was read last")
	return nil
}

// readFile appends a file to the content, overwriting any earlier attempt, and fills in its entry.
func (s *Snapshot) readFile(ctx context.Context, e *entry, buf []byte) (changed bool, _ error) {
	f, err := s.root.Open(filepath.FromSlash(e.path))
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
	e.size, e.sum, err = copyAndSum(ctx, s.content, f, before.Size(), buf)
	if err != nil {
		return false, err
	}
	after, err := f.Stat()
	if err != nil {
		return false, err
	}
	e.modified = after.ModTime().UnixNano()
	e.kind = kindFile
	if after.Mode()&0o100 != 0 {
		e.kind = kindExecutable
	}
	return after.Size() != e.size || !after.ModTime().Equal(before.ModTime()), nil
}

// Count returns the number and total size of the wanted files.
func (s *Snapshot) Count(w Wanted) (files int, bytes int64) {
	for i := range s.manifest.entries {
		if w.has(i) {
			files++
			bytes += s.manifest.entries[i].size
		}
	}
	return files, bytes
}

// Send writes the wanted files as one compressed stream, which Manifest.Receive reads.
func (s *Snapshot) Send(to io.Writer, w Wanted) error {
	compressor := newCompressor(to)
	buf := make([]byte, copyBuffer)
	var offset int64
	for i := range s.manifest.entries {
		size := s.manifest.entries[i].size
		if w.has(i) {
			if _, err := io.CopyBuffer(compressor, io.NewSectionReader(s.content, offset, size), buf); err != nil {
				return err
			}
		}
		offset += size
	}
	return compressor.Close()
}
