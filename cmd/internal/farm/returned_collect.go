package farm

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// The first byte of a chunk identifies its type.
const (
	fileMark    = 'f' // begins a file: its size as a varint, and its path
	dataMark    = 'd' // the next bytes of that file
	privateMark = 'p' // no payload: other users cannot read the next file
)

const (
	// maxFiles and maxBytes limit the results of one job.
	maxFiles = 10_000
	maxBytes = 1 << 30
	// chunkBytes limits the data in one chunk.
	chunkBytes = 256 << 10
)

// A budget counts the results of one job.
type budget struct {
	files int
	bytes uint64
}

// spend counts a file, unless that would exceed a limit.
func (b *budget) spend(name string, size uint64) error {
	if b.files == maxFiles || size > maxBytes-b.bytes {
		return fmt.Errorf("%q exceeds the limit of %d GiB and %d files per job: use a narrower pattern", name, maxBytes>>30, maxFiles)
	}
	b.files++
	b.bytes += size
	return nil
}

// A returnCollector finds the files that one job creates or modifies.
type returnCollector struct {
	dir      string
	patterns tree.Patterns
	before   map[string]fs.FileInfo
	setup    *tree.SetupOutput // may be nil
	// inUse contains the parts of the setup's output that had matches before the job. Those hold state, such
	// as a database, whereas a directory that the setup has only prepared for reports has none.
	inUse map[string]bool
}

// watchReturned records the state of the matching files in dir. Call it before the job starts.
func watchReturned(ctx context.Context, dir string, patterns tree.Patterns, setup *tree.SetupOutput) (*returnCollector, error) {
	c := &returnCollector{dir: dir, patterns: patterns, before: map[string]fs.FileInfo{}, setup: setup, inUse: map[string]bool{}}
	isAnyFresh := false
	err := c.walk(ctx, func(name string, info fs.FileInfo) error {
		c.before[name] = info
		if part := setup.PartOf(name); part != "" && !tree.IsPlaceholder(name) {
			c.inUse[part] = true
		}
		isAnyFresh = isAnyFresh || time.Since(info.ModTime()) < tree.ClockTick
		return nil
	})
	if err == nil && isAnyFresh {
		err = clock.Sleep(ctx, tree.ClockTick)
	}
	return c, err
}

// walk visits all matches that are not directories.
func (c *returnCollector) walk(ctx context.Context, visit func(string, fs.FileInfo) error) error {
	return tree.Walk(ctx, c.dir, func(name string, d fs.DirEntry) error {
		switch {
		case d.IsDir() && !c.patterns.MayMatchBelow(name):
			return fs.SkipDir
		case d.IsDir() || !c.patterns.Matches(name):
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		return visit(name, info)
	})
}

// Send passes the job's files to send as chunks, and reports links, special files and secrets to notes. If a
// file is unreadable or too large, Send returns an error after sending the others.
//
// It removes the files that the job created, so that the next job cannot append to them, and so that
// the search does not get slower with every job. It spares those that the output of the setup needs.
func (c *returnCollector) Send(ctx context.Context, send func(chunk []byte) error, notes io.Writer) error {
	root, err := disk.OS.OpenRoot(c.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var spent budget
	var firstErr error
	var created []string // They are removed last, because a secret is recognized by the files next to it.
	stored := secrets.NewTree(secrets.Set{}, filepath.Clean(c.dir))
	// The files of a canceled job are removed too. Inside the output of a setup, they would stay forever.
	err = c.walk(context.WithoutCancel(ctx), func(name string, info fs.FileInfo) error {
		old, existed := c.before[name]
		if existed && isUnchanged(old, info) {
			return nil
		}
		isFileOrLink := info.Mode().Type()&^fs.ModeSymlink == 0
		isNeeded := c.inUse[c.setup.PartOf(name)]
		if !existed && !isNeeded && isFileOrLink { // A socket may belong to a server of the setup.
			created = append(created, name)
		}
		if !info.Mode().IsRegular() {
			fmt.Fprintf(notes, "zyre: %q is not returned: it is a link or a special file\n", name)
			return nil
		}
		if !c.patterns.Names(name) && stored.Withholds(filepath.Join(c.dir, name)) {
			fmt.Fprintf(notes, "zyre: %q is not returned: it is one of zyre's secrets, so --return needs its exact path\n", name)
			return nil
		}
		err := spent.spend(name, uint64(info.Size()))
		if err == nil && isPrivate(root, name, info) {
			err = send([]byte{privateMark})
		}
		if err == nil {
			err = sendFile(root, name, info.Size(), send)
		}
		firstErr = cmp.Or(firstErr, err)
		return nil
	})
	for _, name := range created {
		_ = root.Remove(name) // If it stays, the next job sees it as unchanged.
	}
	return cmp.Or(firstErr, err)
}

// isPrivate reports whether the mode of a file, or of one of its directories below root, keeps others from reading it.
func isPrivate(root *os.Root, name string, info fs.FileInfo) bool {
	for dir := path.Dir(name); dir != "." && disk.HasModes; dir = path.Dir(dir) {
		if parent, err := root.Lstat(dir); err != nil || parent.Mode()&0o001 == 0 {
			return true
		}
	}
	return disk.HasModes && info.Mode()&0o004 == 0
}

func isUnchanged(old, now fs.FileInfo) bool {
	return os.SameFile(old, now) && old.Size() == now.Size() && old.ModTime().Equal(now.ModTime())
}

func sendFile(root *os.Root, name string, size int64, send func([]byte) error) error {
	f, err := root.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := send(append(binary.AppendUvarint([]byte{fileMark}, uint64(size)), name...)); err != nil {
		return err
	}
	buf := make([]byte, 1+min(size, chunkBytes))
	buf[0] = dataMark
	for left := size; left > 0; left -= chunkBytes {
		chunk := buf[:1+min(left, chunkBytes)]
		if _, err := io.ReadFull(f, chunk[1:]); err != nil {
			return fmt.Errorf("reading %q: %w", name, err)
		}
		if err := send(chunk); err != nil {
			return err
		}
	}
	return nil
}
