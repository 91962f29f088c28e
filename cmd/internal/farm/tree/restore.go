package tree

import (
	"compress/flate"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// copyBuffer is the size of one read.
const copyBuffer = 256 << 10

// Wanted is a bitmap over the entries of a manifest. It marks the files that the receiver needs.
type Wanted []byte

// IsEmpty reports whether no file is wanted.
func (w Wanted) IsEmpty() bool { return !slices.ContainsFunc(w, func(b byte) bool { return b != 0 }) }

func (w Wanted) has(i int) bool { return i/8 < len(w) && w[i/8]&(1<<(i%8)) != 0 }
func (w Wanted) set(i int)      { w[i/8] |= 1 << (i % 8) }

// A restorer makes a directory match a manifest.
type restorer struct {
	*Manifest
	root    *os.Root
	present []bool // for each entry, whether it already exists unchanged
	spared  map[string]bool
	buf     []byte
}

// Restore removes everything in root that differs from the manifest, and creates what needs no
// transfer: directories, links, empty files, and files that exist in one of the similar trees. It
// returns the files that are still missing. Files are compared by content. Unchanged files keep their
// modification times, so build caches stay valid. The paths in spared, which the manifest must not list,
// are left alone with all their contents.
func (m *Manifest) Restore(ctx context.Context, root *os.Root, similar []*os.Root, spared ...string) (Wanted, error) {
	r := restorer{Manifest: m, root: root, present: make([]bool, len(m.entries)), buf: make([]byte, copyBuffer)}
	r.spared = make(map[string]bool, len(spared))
	for _, name := range spared {
		r.spared[name] = true
	}
	if err := r.prune(ctx, "."); err != nil {
		return nil, err
	}
	wanted := make(Wanted, (len(m.entries)+7)/8)
	for i := range m.entries {
		var err error
		switch e := &m.entries[i]; {
		case r.present[i]:
		case e.kind == kindDir:
			err = root.Mkdir(e.path, e.mode())
		case e.kind == kindLink:
			err = root.Symlink(filepath.FromSlash(e.target), e.path)
		case e.size == 0:
			err = r.create(ctx, e, nil)
		case !r.copyFromSimilar(ctx, e, similar):
			wanted.set(i)
		}
		if err != nil {
			return nil, err
		}
	}
	return wanted, ctx.Err()
}

// Receive creates the wanted files from the output of Snapshot.Send, and verifies their digests.
func (m *Manifest) Receive(ctx context.Context, root *os.Root, wanted Wanted, from io.Reader) error {
	r := restorer{Manifest: m, root: root, buf: make([]byte, copyBuffer)}
	content := flate.NewReader(from)
	for i := range m.entries {
		if !wanted.has(i) {
			continue
		}
		if err := r.create(ctx, &m.entries[i], content); err != nil {
			return err
		}
	}
	_, err := io.Copy(io.Discard, io.LimitReader(content, 1)) // Consume the end of the stream, which the sender is waiting to write.
	return err
}

func (e *entry) mode() fs.FileMode {
	if e.kind == kindFile {
		return 0o644
	}
	return 0o755
}

// prune recursively removes whatever does not match the manifest, and marks the rest as present.
func (r *restorer) prune(ctx context.Context, dir string) error {
	children, err := readDir(r.root, dir)
	if err != nil {
		return err
	}
	for _, child := range children {
		name := path.Join(dir, child)
		i, isListed := r.index[name]
		keep := isListed && r.matches(ctx, &r.entries[i])
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case !isListed && r.spared[name]:
		case !keep:
			err = Remove(r.root, name)
		case r.entries[i].kind == kindDir:
			err = r.prune(ctx, name)
		}
		if err != nil {
			return err
		}
		if keep {
			r.present[i] = true
		}
	}
	return nil
}

// matches reports whether what exists at the path of e can be kept. It fixes the permissions if
// needed.
func (r *restorer) matches(ctx context.Context, e *entry) bool {
	info, err := r.root.Lstat(e.path)
	if err != nil || !r.hasContent(ctx, e, info) {
		return false
	}
	return e.kind == kindLink || info.Mode().Perm() == e.mode() || disk.ChmodIn(r.root, e.path, e.mode()) == nil
}

// hasContent reports whether what exists at the path of e equals it, except for the permissions.
func (r *restorer) hasContent(ctx context.Context, e *entry, info fs.FileInfo) bool {
	switch {
	case e.kind == kindLink:
		target, err := r.root.Readlink(e.path)
		return err == nil && filepath.ToSlash(target) == e.target
	case e.kind == kindDir:
		return info.IsDir()
	case !e.hasSameSize(info):
		return false
	}
	f, err := r.root.Open(e.path)
	if err != nil {
		return false
	}
	defer f.Close()
	_, sum, err := copyAndSum(ctx, io.Discard, f, e.size, r.buf)
	return err == nil && sum == e.sum
}

// hasSameSize reports whether info is a regular file of e's size, and so is worth hashing.
func (e *entry) hasSameSize(info fs.FileInfo) bool {
	return info.Mode().IsRegular() && info.Size() == e.size
}

// copyFromSimilar copies a file from a tree that has the same content at the same path, and reports
// whether it found one.
func (r *restorer) copyFromSimilar(ctx context.Context, e *entry, similar []*os.Root) bool {
	for _, other := range similar {
		if info, err := other.Lstat(e.path); err != nil || !e.hasSameSize(info) {
			continue
		}
		f, err := other.Open(e.path)
		if err != nil {
			continue
		}
		if errors.Join(r.create(ctx, e, f), f.Close()) == nil {
			return true
		}
	}
	return false
}

// create writes the file for e. If the content does not match the digest, it removes the file again.
func (r *restorer) create(ctx context.Context, e *entry, content io.Reader) error {
	f, err := r.root.OpenFile(e.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, e.mode())
	if err != nil {
		return err
	}
	_, sum, err := copyAndSum(ctx, f, content, e.size, r.buf)
	if err == nil && sum != e.sum {
		err = fmt.Errorf("the content of %q does not match the manifest", e.path)
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, r.root.Remove(e.path))
	}
	return nil
}

// copyAndSum copies up to limit bytes, and returns their count and digest. It checks ctx after each
// buffer.
func copyAndSum(ctx context.Context, to io.Writer, from io.Reader, limit int64, buf []byte) (size int64, sum [sha256.Size]byte, _ error) {
	digest := sha256.New()
	to = io.MultiWriter(to, digest)
	for size < limit {
		n, err := io.CopyBuffer(to, io.LimitReader(from, min(limit-size, copyBuffer)), buf)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return 0, sum, err
		}
		if n == 0 {
			break
		}
		size += n
	}
	return size, [sha256.Size]byte(digest.Sum(nil)), nil
}
