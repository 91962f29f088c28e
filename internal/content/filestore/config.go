package filestore

import (
	"cmp"
	"io/fs"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// Defaults of Config.
const (
	DefaultQuiet     = time.Second
	DefaultScan      = time.Second
	DefaultFiles     = 1_000_000
	DefaultDeletions = 100_000
	DefaultPartials  = 1000
)

// Config configures a Store.
type Config struct {
	// Package dirstore documents these fields.
	Dir                         string
	Links                       []string
	AllNames, NoWatch, ReadOnly bool
	Quiet, Scan, Snapshot       time.Duration
	Files, Deletions, Partials  int
	Room                        Room
	Reading                     func(is filemq.Entry) (ended func(filemq.SHA256))
	Logger                      *slog.Logger

	// NoScan keeps the store from looking for files by itself. It then knows those that a Tree has examined.
	NoScan bool
	// InMemory opens a store without a directory, and ignores Config.Dir. Such a store publishes
	// linked files, and keeps delivered files in a limited amount of memory.
	InMemory bool
	// FirstDigests, if it is not nil, is filled by Open with the oldest digest of each name in the
	// journal. The journal cannot distinguish a later delivery from a local edit, so only that
	// version counts as delivered. A digest is zero if the timestamps show an edit in place.
	FirstDigests map[string]filemq.SHA256

	// AnnouncesModes makes the entries of published files include their permission bits.
	AnnouncesModes bool
	// Preserve selects what the store does with the modes of received entries.
	Preserve Preserve
	// SourceHasDir, if it is not nil, reports whether the source of a mirror has a directory: see Store.inheritDirs.
	SourceHasDir func(name string) bool
	// OnDir, if it is not nil, is called with each directory that may be new or have a new mode, before
	// its files are published, and with "." when directories may have been removed. If it returns true, the store
	// calls Outdate.
	OnDir func(name string) (hasChanged bool)
	// IsIncomplete, if it is not nil, is asked about a linked file that has been stable for Config.Quiet.
	// If it returns true, the file is not published, and it is asked again after that time.
	IsIncomplete func(path string) bool
	// MissingSource, if it is not nil, is asked about a linked file that is missing. If it returns a
	// directory, that has disappeared as a whole, and the file does not count as deleted.
	MissingSource func(path string) string
	// KeepsCopies declares that no deletion is sent, so the files of an unmounted disk can count as deleted.
	KeepsCopies bool
	// Archive makes the symbolic links in the directory entries like files, which are never followed. The
	// store also writes runs of zeros as holes, and Store.SetModes also sets the modification time.
	Archive bool
	// KeepsLink, if it is not nil, is asked about a linked file that is a symbolic link. If it returns true, the
	// link itself is published.
	KeepsLink func(name, target string) bool
	// Admit, if it is not nil, is asked before a version of a regular file is published, and withholds it by returning
	// an error. info describes the file to which path has just led. It must be safe for concurrent use.
	// If it is nil, linked files are checked with fileguard.CheckPath.
	Admit func(name, path string, info fs.FileInfo) error
	// OnSkipped, if it is not nil, is called after each full scan.
	OnSkipped func(Skipped)
}

// Skipped counts the entries that a scan has left out because of their kind. A directory counts once.
type Skipped struct{ Hidden, Links, Special int }

// Preserve selects how a store applies the modes of received entries.
type Preserve int

// The ways to apply modes.
const (
	NoModes      Preserve = iota // only keep private files private
	LimitedModes                 // for peers: apply the umask, the owners of directories and the limit on empty ones
	ExactModes                   // for a local mirror
)

// ReadingFrom is the minimum size, in bytes, of a file for which Config.Reading is called.
const ReadingFrom = 4 << 20

// withDefaults returns c with defaults for zero fields.
func (c Config) withDefaults() Config {
	c.Quiet = cmp.Or(c.Quiet, DefaultQuiet)
	c.Quiet = max(c.Quiet, 0)
	preset.Set(&c.Scan, DefaultScan)
	preset.Set(&c.Files, DefaultFiles)
	preset.Set(&c.Deletions, DefaultDeletions)
	preset.Set(&c.Partials, DefaultPartials)
	c.Logger = defaultlog.Or(c.Logger)
	return c
}
