package mirror

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

const (
	// chunkSize is how many bytes of a file are read or sent at a time.
	chunkSize = 128 << 10
	// growingAfter is how long a file of a standing mirror keeps changing before it is listed as Growing, and
	// growingInterval how often it is then read.
	growingAfter    = 2 * time.Second
	growingInterval = 4 * time.Second
	// Two writes within these times may produce the same timestamps: on most file systems, and on FAT.
	fineGrain   = 20 * time.Millisecond
	coarseGrain = 2 * time.Second
)

// A change is a file that is being written.
type change struct {
	since time.Time
	entry tree.Entry // as it was last read
	next  time.Time  // when to read it again, unless it settles before
}

// read sets the digest and the kind of a file. The result matters only if that is not tree.File.
func (c *scan) read(e *tree.Entry, info fs.FileInfo) (change, error) {
	began, last := time.Now(), c.changing[e.Name]
	last.since = cmp.Or(last.since, began)
	age := began.Sub(info.ModTime())
	isRecent := c.isStanding && age.Abs() < quietTime && info.Mode().IsRegular()
	if isRecent && began.Before(last.next) && last.entry.Inode == e.Inode && last.entry.Size <= e.Size {
		last.entry.Mode = e.Mode
		last.entry.Group = e.Group
		*e = last.entry
		return last, nil
	}
	if !c.isStanding && age >= 0 && age < fineGrain { // A writer shows itself by then.
		_ = clock.Sleep(c.ctx, fineGrain-age)
	}
	isStable, err := c.hash(e, info)
	if err != nil || (isStable && !isRecent) {
		return last, err
	}
	e.Kind = tree.Fresh
	last.next = time.Now().Add(pollFactor * time.Since(began))
	if !c.isStanding || began.Sub(last.since) >= growingAfter {
		e.Kind = tree.Growing
		last.next = last.next.Add(growingInterval)
	}
	last.entry = *e
	return last, nil
}

// hash sets the digest of as many bytes as are listed, and reports whether the file is still as info describes it.
func (c *scan) hash(e *tree.Entry, info fs.FileInfo) (isStable bool, err error) {
	if info.Mode().Type() == fs.ModeSymlink {
		target, err := c.dir.readLink(e.Name)
		e.Size = int64(len(target))
		e.Digest = treeentry.LinkDigest(target)
		return true, err
	}
	file, err := c.dir.openFile(e)
	if err != nil {
		return false, err
	}
	defer file.Close() // opened read-only
	version := disk.VersionOf(info)
	changed := time.Unix(0, cmp.Or(version.ChangeTime, version.ModTime))
	age := time.Since(changed)
	tracking := disk.TrackMappings(file, age.Abs() < time.Minute)
	sum, buffer := sha256.New(), buffers.Get().(*[chunkSize]byte)
	defer buffers.Put(buffer)
	n, err := io.CopyBuffer(sum, disk.Cancelable(c.ctx, io.LimitReader(file, e.Size)), buffer[:])
	after, statErr := file.Stat()
	if err = cmp.Or(err, statErr); err == nil && n < e.Size {
		err = filemq.ErrChanged
	}
	if err != nil {
		return false, err
	}
	e.Digest = tree.Digest(sum.Sum(nil))
	if !framing.HoldsFileTime(info.ModTime()) {
		c.Log.Warn("only modification times from 1902 to 2485 can be copied", "file", e.Name)
	}
	isStable = disk.VersionOf(after) == version
	record := digestRecord{digest: e.Digest}
	isFinal := age >= coarseGrain || (age >= fineGrain && changed.Nanosecond() != 0)
	if isStable && isFinal && (!c.isStanding || time.Since(info.ModTime()).Abs() >= quietTime) {
		record.version = version
		record.isSure = tracking == disk.Tracked && (version.HasChangeTime() || c.Digests.TrustsTimes) && framing.HoldsFileTime(info.ModTime())
	}
	c.Digests.remember(e.Name, record)
	return isStable, nil
}

// A sourceDir is an open source. It follows no link, except those that stand for a file.
type sourceDir struct {
	root   *os.Root
	finder *fileguard.Finder
}

func openSourceDir(dir string) (*sourceDir, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &sourceDir{root, fileguard.NewFinder(root)}, nil
}

func (d *sourceDir) close() {
	d.finder.Close()
	_ = d.root.Close() // It was only read.
}

func (d *sourceDir) readLink(name string) (string, error) {
	target, err := d.root.Readlink(filepath.FromSlash(name))
	if errors.Is(err, syscall.EINVAL) {
		err = filemq.ErrChanged
	}
	return filepath.ToSlash(target), err
}

// openFile opens the listed file. The error is filemq.ErrChanged if another one has its name.
func (d *sourceDir) openFile(e *tree.Entry) (file *os.File, err error) {
	if e.IsFollowed {
		file, err = disk.OpenShared(filepath.Join(d.root.Name(), filepath.FromSlash(e.Name)))
	} else {
		file, err = d.finder.OpenFile(e.Name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // It may have become a pipe.
	}
	if err != nil {
		return nil, err
	}
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() || disk.VersionOf(info).Inode != e.Inode {
		return nil, errors.Join(cmp.Or(err, filemq.ErrChanged), file.Close())
	}
	return file, nil
}

// open returns the content of an entry.
func (d *sourceDir) open(e *tree.Entry) (hooks.Readable, error) {
	if !e.IsLink() {
		file, err := d.openFile(e)
		return sourceFile{file, e}, err
	}
	target, err := d.readLink(e.Name)
	if err == nil && treeentry.LinkDigest(target) != e.Digest {
		err = filemq.ErrChanged
	}
	return sourceLink{strings.NewReader(target)}, err
}

type sourceLink struct{ io.ReaderAt }

func (sourceLink) Close() error { return nil }

// A sourceFile is an open file whose ReadAt fails once it has changed, other than by growing.
type sourceFile struct {
	*os.File
	entry *tree.Entry
}

func (f sourceFile) ReadAt(p []byte, off int64) (int, error) {
	n, err := io.NewSectionReader(f.File, 0, f.entry.Size).ReadAt(p, off)
	info, statErr := f.Stat()
	if statErr != nil || (info.Size() <= f.entry.Size && f.entry.Kind == tree.File && framing.FileTime(info.ModTime()) != f.entry.ModTime) {
		return 0, filemq.ErrChanged
	}
	return n, err
}

// A Want asks for the bytes of a file from an offset on.
type Want struct {
	*tree.Entry
	Offset int64
}

// An Origin calls each with the content of every wanted file, in order. That ends early if the file has changed.
// An error means that the source as a whole is unreachable.
type Origin func(ctx context.Context, wants []Want, each func(i int, content io.Reader)) error

// Read is the Origin for the directory of the snapshot.
func (s *Snapshot) Read(ctx context.Context, wants []Want, each func(i int, content io.Reader)) error {
	dir, err := openSourceDir(s.Dir)
	if err != nil {
		return err
	}
	defer dir.close()
	for i := 0; i < len(wants) && ctx.Err() == nil; i++ {
		w := wants[i]
		f, err := dir.open(w.Entry)
		if err != nil {
			each(i, strings.NewReader("")) // The next scan reports the reason.
			continue
		}
		each(i, disk.Cancelable(ctx, io.NewSectionReader(f, w.Offset, w.Size-w.Offset)))
		_ = f.Close() // opened read-only
	}
	return ctx.Err()
}
