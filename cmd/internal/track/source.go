package track

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// The state of "zyre track" in the formats.StoreDir of its directories.
const (
	// idName is in the source, unless that is not written. Only the copies that are marked with its ID are deleted, so
	// another disk at the same path deletes nothing.
	idName = "id"
	// digestsName is in the source with the ID appended or, with --mirror, in the destination.
	digestsName = "digests"
)

// maxNamedSkips is how many skipped entries are logged by name.
const maxNamedSkips = 10

// A trackedSource is the source directory.
type trackedSource struct {
	*mirror.Source
	tag      string            // see filestore.Tree
	previous map[string]bool   // the files that it had when an earlier run ended
	wasSeen  func(string) bool // see filestore.Tree; may be nil
	open     *os.File          // keeps another directory from getting its inode
	info     fs.FileInfo       // describes open
	report   func(filestore.Skipped)

	// These belong to the goroutine that scans.
	skipped    filestore.Skipped
	isReported map[string]bool
	impossible map[string]bool // the names that have had an error
}

func (t *Mirror) openSource(log *slog.Logger, dst *trackedCopy) (*trackedSource, error) {
	s := &trackedSource{isReported: map[string]bool{}, impossible: map[string]bool{}, previous: map[string]bool{}}
	s.report = transfer.ReportSkipped(log, t.Source, "pass --archive to copy links")
	digests := ""
	switch {
	case t.Prune:
		whole, _ := filepath.Abs(t.Source) // Without a working directory, nothing is copied either.
		s.tag = tree.Tag(whole)
		digests = filepath.Join(t.Dest, formats.StoreDir, digestsName)
	case !t.ReadOnly:
		id, err := sourceID(t.Source)
		if err != nil {
			return nil, fmt.Errorf("%w; pass --read-only to copy it anyway", err)
		}
		s.tag = "s" + id
		s.wasSeen = wasInJournal(t.Source)
		digests = filepath.Join(t.Source, formats.StoreDir, digestsName+"-"+id)
	}
	s.Source = &mirror.Source{
		Dir: t.Source, Exclude: t.Exclude.Patterns(), Digests: mirror.LoadDigests(digests, t.Source), Log: log, MayBeEmpty: !t.Prune,
		Select: func(string) func(string, fs.FileInfo) fs.FileInfo {
			return func(name string, info fs.FileInfo) fs.FileInfo { return s.choose(t, name, info) }
		},
		OnError: s.noteError,
	}
	if !t.Prune {
		s.Keeps = dst.isLink
		s.Digests.TrustsTimes = true
	}
	for _, name := range s.Digests.Names() {
		s.previous[name] = true
	}
	var err error
	s.open, err = os.Open(t.Source)
	if err != nil {
		return nil, err
	}
	s.info, err = s.open.Stat()
	if err != nil {
		return nil, errors.Join(err, s.open.Close())
	}
	return s, nil
}

// sourceID returns the ID of a source, and creates one if it has none. It follows no link out of the state directory.
func sourceID(source string) (string, error) {
	dir := filepath.Join(source, formats.StoreDir)
	if err := disk.Mkdir(disk.OS, dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", disk.Explain(source, err)
	}
	if info, err := os.Lstat(dir); err == nil && !info.IsDir() {
		return "", fmt.Errorf("%s is not a directory", dir)
	}
	root, err := disk.OS.OpenRoot(dir)
	if err != nil {
		return "", disk.Explain(dir, err)
	}
	defer root.Close() // Its files are closed.
	switch info, err := root.Lstat(idName); {
	case err == nil && !info.Mode().IsRegular():
		return "", fmt.Errorf("%s is not a regular file", filepath.Join(dir, idName))
	case err == nil && info.Size() == tree.TagSize:
		id, err := root.ReadFile(idName)
		return tree.Tag(string(id)), disk.Explain(filepath.Join(dir, idName), err)
	}
	_ = root.WriteFile(".gitignore", []byte("*\n"), 0o600) // After an error, git merely lists our state.
	id := tree.Tag(rand.Text())
	return tree.Tag(id), disk.Replace(root, idName, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, id)
		return err
	})
}

// wasInJournal returns the filestore.Tree.WasSeen for a source in which releases up to 0.10.0 have kept a journal.
func wasInJournal(dir string) func(string) bool {
	load := sync.OnceValues(func() (map[string]bool, *mounts.Watch) {
		points, err := mounts.Open(dir)
		if err != nil { // Any name may be on a disk that is missing.
			return nil, points
		}
		return filestore.JournalNames(dir), points
	})
	return func(name string) bool {
		names, points := load()
		return names[name] && points.Lost(name) == ""
	}
}

func (s *trackedSource) choose(t *Mirror, name string, info fs.FileInfo) fs.FileInfo {
	isLink := info.Mode().Type() == fs.ModeSymlink
	switch {
	case t.Exclude.Match(name, info.IsDir()) || (strings.EqualFold(info.Name(), formats.StoreDir) && info.IsDir()):
		return nil
	case info.IsDir() || info.Mode().IsRegular() || (isLink && t.Archive):
		return info
	case s.isReported[name]:
		return nil
	case isLink:
		s.skipped.Links++
	default:
		s.skipped.Special++
	}
	s.isReported[name] = true
	if s.skipped.Links+s.skipped.Special <= maxNamedSkips {
		s.Log.Warn("file skipped", "file", name, "error", "it is a device, a pipe, a socket or, without --archive, a symbolic link")
	}
	return nil
}

func (s *trackedSource) noteError(name string, err error) {
	if !s.impossible[name] {
		s.Log.Warn("cannot copy an entry", "file", name, "error", err)
	}
	s.impossible[name] = true
}

// uncopied returns the names that a snapshot lacks because of an error.
func (s *trackedSource) uncopied(snapshot *mirror.Snapshot) (names []string) {
	for name := range s.impossible {
		e := snapshot.Listing.Get(name)
		if _, err := os.Lstat(filepath.Join(s.Dir, name)); (e == nil && err == nil) || (e != nil && e.Kind == tree.Unknown) {
			names = append(names, name)
		}
	}
	return names
}

// isMoved reports whether another directory, or none, is at the path of the source.
func (s *trackedSource) isMoved() bool {
	now, err := os.Stat(s.Dir)
	return err != nil || !os.SameFile(s.info, now)
}

func (s *trackedSource) close() {
	s.Source.Close()
	_ = s.open.Close() // opened read-only
}
