package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Source lists a directory. Set its exported fields before the first scan, and call Close after the last. Only
// Doubt may be called concurrently with another method.
type Source struct {
	Dir     string
	Exclude Patterns
	Digests *Digests
	Log     *slog.Logger

	// Select returns the function that decides about the entries of a directory. That returns what stands for an
	// entry: itself, the file to which a link leads, or nil to leave it out. It must leave out what Exclude covers.
	Select func(dir string) func(name string, info fs.FileInfo) fs.FileInfo
	// Keeps, if not nil, reports whether the copy of an entry that Select has left out stays. By default, it does.
	Keeps func(name string) bool
	// OnError is called for an entry that is left out because of an error.
	OnError func(name string, err error)

	MaxEntries int  // limits the files, and separately the directories; 0 means no limit
	MayBeEmpty bool // otherwise, an empty directory counts as missing

	isStanding bool // Follow is running
	last       *Snapshot
	root       fs.FileInfo // as of last
	watch      *filestore.Watch
	hasWarned  bool              // that the watch is incomplete
	changing   map[string]change // the files that are not settled
	nextScan   time.Time         // when everything is scanned again
	nextReread time.Time         // when the files are read again whose versions may miss a write
	nextSave   time.Time         // when the digests may be saved again

	mu      sync.Mutex
	doubted map[string]bool // guarded by mu; see Doubt
}

// A Snapshot is the result of a scan. It is never modified.
type Snapshot struct {
	Dir     string
	Listing tree.Listing
	Files   int // counts its files and links
	Disks   tree.Disks
	Bare    []string // the tags of the directories at and above Dir that are not mount points
	// Replaced lists the entries that are Unknown only because they were replaced during the scan.
	Replaced []string
}

// CheckSource returns an error that matches fs.ErrNotExist if dir is missing, or looks like an unused mount point.
func CheckSource(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer f.Close() // opened read-only
	for {
		names, err := f.Readdirnames(1)
		switch {
		case err == io.EOF:
			return errtext.New(dir+" is empty, so --mirror deletes nothing: mount its disk, or remove the copy yourself", fs.ErrNotExist)
		case err != nil || (names[0] != "lost+found" && !treeentry.IsState(names[0])):
			return err
		}
	}
}

// disks returns the fields Disks and Bare of a snapshot.
func (s *Source) disks() (disks tree.Disks, bare []string) {
	points, top := mounts.Present(), disk.ResolveExisting(s.Dir)
	disks = tree.Disks{}
	for point := range points {
		if name, isBelow := strings.CutPrefix(point, top+"/"); isBelow && !s.Exclude.Cover(name, true) {
			disks[name] = tree.Tag(point)
		}
	}
	for ; !points[top] && top != filepath.Dir(top); top = filepath.Dir(top) {
		bare = append(bare, tree.Tag(top))
	}
	disks[""] = tree.Tag(filepath.ToSlash(top[len(filepath.VolumeName(top)):]))
	return disks, bare
}

// Doubt makes the next scan read a file again, or list a directory again.
func (s *Source) Doubt(name string) {
	s.Digests.forget(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.doubted == nil {
		s.doubted = map[string]bool{}
	}
	s.doubted[name] = true
}

// Scan lists the directory. Later calls examine only what may have changed. They return the same snapshot if nothing has.
func (s *Source) Scan(ctx context.Context) (_ *Snapshot, err error) {
	defer func() {
		if err != nil {
			s.root = nil // The next scan starts over.
		}
	}()
	began := time.Now()
	root, err := os.Stat(s.Dir)
	if err = cmp.Or(err, fileguard.CheckPath(s.Dir), s.checkEmpty()); err != nil {
		return nil, err
	}
	next := &Snapshot{Dir: s.Dir}
	next.Disks, next.Bare = s.disks()
	tops := s.takeChanges(root, next.Disks, began)
	if err := cmp.Or(s.list(ctx, tops, next), s.checkEmpty()); err != nil {
		return nil, err
	}
	if after, _ := s.disks(); !maps.Equal(after, next.Disks) {
		return nil, fmt.Errorf("a disk in %s has just been mounted or unmounted", s.Dir)
	}
	if slices.Contains(tops, "") {
		s.root = root
		s.Digests.keepOnly(next.Listing)
		s.schedule(time.Since(began))
	}
	if s.last == nil || len(s.last.Replaced) > 0 || len(tree.Changes(s.last.Listing, next.Listing)) > 0 || !maps.Equal(s.last.Disks, next.Disks) {
		s.last = next
	}
	return s.last, nil
}

func (s *Source) checkEmpty() error {
	if s.MayBeEmpty {
		return nil
	}
	return CheckSource(s.Dir)
}

// takeChanges returns the names that must be examined, each with everything below it.
func (s *Source) takeChanges(root fs.FileInfo, disks tree.Disks, now time.Time) (tops []string) {
	names := map[string]bool{}
	s.mu.Lock()
	maps.Copy(names, s.doubted)
	s.doubted = nil
	s.mu.Unlock()
	isStale := s.isReplaced(root) || !maps.Equal(disks, s.last.Disks)
	isFull := isStale || (s.isStanding && now.After(s.nextScan))
	if isFull && s.last != nil && now.After(s.nextReread) {
		s.Digests.forgetAll(false)
		s.nextReread = time.Time{}
	}
	for name := range s.changing {
		names[name] = true
	}
	if s.watch != nil {
		changes := s.watch.Fetch()
		isStale = isStale || changes.Stale || changes.IsGone
		isFull = isFull || isStale || changes.All
		for name := range changes.Names {
			names[name] = true
		}
	}
	if isStale && s.isStanding {
		s.rewatch()
	}
	if isFull {
		return []string{""}
	}
	return tree.Tops(names)
}

// isReplaced reports whether the directory is another one than at the last full scan, or has other permissions.
func (s *Source) isReplaced(root fs.FileInfo) bool {
	return s.root == nil || !os.SameFile(s.root, root) || disk.AccessOf(s.root) != disk.AccessOf(root)
}

// Close stops the notifications, and saves the digests.
func (s *Source) Close() {
	s.unwatch()
	s.save()
}

func (s *Source) save() {
	if err := s.Digests.Save(); err != nil && !errors.Is(err, fs.ErrNotExist) { // The directory may have been removed.
		s.Log.Warn("cannot save the digests, so the next run reads the files again", "error", err)
	}
}
