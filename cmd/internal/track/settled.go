package track

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// A file is settled if an earlier run has copied it, and the first scans have found both it and its copy
// untouched. With Once, nothing else looks at such a file, so that a run costs little more than the two scans.

// A firstScan is what the first scan of the source has found. The scanner writes it, and others may read it once
// the store has returned a snapshot. A nil firstScan records nothing.
type firstScan struct {
	dirs    []string // each with a final slash
	hasWork bool     // a file was new or changed, a directory differed from its copy, or an entry cannot be copied
	isOver  bool
}

func (s *firstScan) addDir(name string, wasCurrent bool) {
	if s != nil && !s.isOver {
		s.dirs = append(s.dirs, name+"/")
		s.hasWork = s.hasWork || !wasCurrent
	}
}

func (s *firstScan) end(skipped filestore.Skipped) {
	if s != nil && !s.isOver {
		s.isOver = true
		s.hasWork = s.hasWork || skipped.Unpublished > 0
	}
}

// isQuiet reports whether the source's store knows all files as they are, and all directories have their copies.
func (s *firstScan) isQuiet() bool { return s.isOver && !s.hasWork }

// findSettled sets c.differing, unless ctx ends before both stores have been scanned.
func (c *trackedCopy) findSettled(ctx context.Context, src *filestore.Store) {
	differing := map[string]bool{}
	var err error
	// collect adds the other names of a store to differing, and returns how many are untouched and pass the test.
	collect := func(store *filestore.Store, passes func(name string) bool) (passed int) {
		_, _, listErr := store.SnapshotOf(ctx, func(name string, isUntouched bool) bool {
			if isUntouched && passes(name) {
				passed++
			} else {
				differing[name] = true
			}
			return false
		})
		err = cmp.Or(err, listErr)
		return passed
	}
	untouched := collect(src, func(string) bool { return true })
	if settled := collect(c.Store, func(name string) bool { return c.isSettled(src, name) }); settled < untouched {
		collect(src, func(name string) bool {
			_, hasCopy := c.Store.Indexed(name)
			return hasCopy
		})
	}
	if err == nil {
		c.differing = differing
	}
}

func (c *trackedCopy) isSettled(src *filestore.Store, name string) bool {
	original, _ := src.Indexed(name)
	have, _ := c.Store.Indexed(name)
	if !original.IsUntouched || original.Entry.SHA256 != have.Entry.SHA256 {
		return false
	}
	hasTime := !c.hasLinks || original.Entry.ModTime.Equal(have.Entry.ModTime)
	hasMode := have.Mode.Perm() == original.Mode.Perm()|0o600 && have.Group == original.Group
	return hasTime && hasMode && c.hasReceipt(name, have.Entry.SHA256)
}

// hasReceipt reports whether the receipt of a name is for exactly this content.
func (c *trackedCopy) hasReceipt(name string, digest filemq.SHA256) bool {
	r := c.receipts.Get(name)
	r.Mirror = ""
	r.WasLinked = false
	return r == transfer.ReceiptOf(name, digest)
}

// unsettled is a store without its settled files.
type unsettled struct {
	*filestore.Store
	differing map[string]bool // the files that were not settled at the start; nil means all
}

func (u unsettled) includes(name string, isUntouched bool) bool {
	return !isUntouched || u.differing == nil || u.differing[name]
}

func (u unsettled) omits(name string) bool {
	f, _ := u.Store.Indexed(name)
	return !u.includes(name, f.IsUntouched)
}

// isEmpty reports whether all files are settled.
func (u unsettled) isEmpty() bool {
	st, err := u.Snapshot(context.Background())
	return err == nil && !slices.ContainsFunc(st.Entries, func(e filemq.Entry) bool { return !e.Deleted })
}

// Snapshot implements filemq.Source.
func (u unsettled) Snapshot(ctx context.Context) (filemq.State, error) {
	entries, revision, err := u.Store.SnapshotOf(ctx, u.includes)
	return filemq.State{Entries: entries, Revision: filemq.Revision(revision)}, err
}

// flushedName is the file with a digest of the state in which the copy's directories were last flushed.
const flushedName = ".filemq/flushed"

// flush returns once these files and directories would survive a power cut. It skips the directories if
// none has changed since an earlier run has flushed them all.
func (c *trackedCopy) flush(files, dirs []string) error {
	state := sha256.New()
	isKnown := true
	slices.Sort(dirs)
	for _, dir := range dirs {
		info, err := c.peek(dir) // Any other directory has another version.
		if isKnown = err == nil && disk.VersionOf(info).HasChangeTime(); !isKnown {
			break
		}
		fmt.Fprintln(state, dir, disk.VersionOf(info))
	}
	root := c.receipts.Root()
	if last, _ := root.ReadFile(flushedName); isKnown && bytes.Equal(last, state.Sum(nil)) {
		return c.Store.AwaitFlushed(files...)
	}
	err := c.Store.AwaitFlushed(slices.Concat(files, dirs)...)
	if err == nil {
		_ = root.WriteFile(flushedName, state.Sum(nil), 0o600) // Without it, the next run flushes them again.
	}
	return err
}
