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
)

// copyBuffer is the size of one read.
const copyBuffer = 256 << 10

// Wanted has a bit for each entry of a manifest. It is set for the files that a receiver lacks.
type Wanted []byte

func (w Wanted) has(i int) bool { return i/8 < len(w) && w[i/8]&(1<<(i%8)) != 0 }
func (w Wanted) set(i int)      { w[i/8] |= 1 << (i % 8) }

// A restorer makes a folder match a manifest.
type restorer struct {
	*Manifest
	root    *os.Root
	present []bool // for each entry
	buf     []byte
}

// Restore removes all that differs from the manifest, and adds what needs no transfer: folders,
// links, and files that one of the similar trees has. It judges files by their content. Equal
// ones keep their times, which build caches look at.
func (m *Manifest) Restore(ctx context.Context, root *os.Root, similar []*os.Root) (Wanted, error) {
	r := restorer{Manifest: m, root: root, present: make([]bool, len(m.entries)), buf: make([]byte, copyBuffer)}
	if err := r.prune(ctx, "."); err != nil {
		return nil, err
	}
	wanted := make(Wanted, (len(m.entries)+7)/8)
	for i := range m.entries {
		var err error
		switch e := &m.entries[i]; {
		case r.present[i]:
		case e.kind == folder:
			err = root.Mkdir(e.path, e.mode())
		case e.kind == link:
			err = root.Symlink(filepath.FromSlash(e.target), e.path)
		case e.size == 0:
			err = r.create(ctx, e, nil)
		case !r.borrow(ctx, e, similar):
			wanted.set(i)
		}
		if err != nil {
			return nil, err
		}
	}
	return wanted, ctx.Err()
}

// Receive creates the wanted files from what Snapshot.Send has written.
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
	_, err := io.Copy(io.Discard, io.LimitReader(content, 1)) // The sender waits until its last byte is read.
	return err
}

func (e *entry) mode() fs.FileMode {
	if e.kind == file {
		return 0o644
	}
	return 0o755
}

// prune removes what differs from a folder, and notes what is present.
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
		case !keep:
			err = Remove(r.root, name)
		case r.entries[i].kind == folder:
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

// matches reports whether the thing at the path of e can stay. It corrects its mode.
func (r *restorer) matches(ctx context.Context, e *entry) bool {
	info, err := r.root.Lstat(e.path)
	switch {
	case err != nil:
		return false
	case e.kind == link:
		target, err := r.root.Readlink(e.path)
		return err == nil && filepath.ToSlash(target) == e.target
	case e.kind == folder && !info.IsDir(), e.isFile() && !e.mayBe(info):
		return false
	case info.Mode().Perm() != e.mode() && r.root.Chmod(e.path, e.mode()) != nil:
		return false
	case e.kind == folder:
		return true
	}
	f, err := r.root.Open(e.path)
	if err != nil {
		return false
	}
	defer f.Close()
	_, sum, err := copyAndSum(ctx, io.Discard, f, e.size, r.buf)
	return err == nil && sum == e.sum
}

// mayBe reports whether a file may have the content of e.
func (e *entry) mayBe(info fs.FileInfo) bool { return info.Mode().IsRegular() && info.Size() == e.size }

// borrow copies a file from a tree that has the same content at the same path.
func (r *restorer) borrow(ctx context.Context, e *entry, similar []*os.Root) bool {
	for _, other := range similar {
		if info, err := other.Lstat(e.path); err != nil || !e.mayBe(info) {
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

// create makes the file of e. It leaves none if the content is another one.
func (r *restorer) create(ctx context.Context, e *entry, content io.Reader) error {
	f, err := r.root.OpenFile(e.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, e.mode())
	if err != nil {
		return err
	}
	_, sum, err := copyAndSum(ctx, f, content, e.size, r.buf)
	if err == nil && sum != e.sum {
		err = fmt.Errorf("%q has arrived with another content than announced", e.path)
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, r.root.Remove(e.path))
	}
	return nil
}

// copyAndSum copies up to limit bytes, and returns their number and digest.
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
