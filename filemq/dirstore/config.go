package dirstore

import (
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// Defaults of Config.
const (
	DefaultQuiet     = filestore.DefaultQuiet
	DefaultScan      = filestore.DefaultScan
	DefaultFiles     = filestore.DefaultFiles
	DefaultDeletions = filestore.DefaultDeletions
	DefaultPartials  = filestore.DefaultPartials
)

// Config configures a Store. Only Dir is required.
type Config struct {
	// Dir is the directory. It must exist.
	Dir string
	// Links lists the directories that link files may point into. A link file NAME.ln contains a
	// path in its first line, and the file at that path is published as NAME. If empty, link files
	// are ignored.
	Links []string
	// AllNames makes the Store publish and accept hidden files, whose names begin with a dot, and
	// files whose names end in .ln. Other FILEMQ implementations reject or change such names, so
	// set it only if both ends use this package. Links must be empty.
	AllNames bool
	// Quiet is how long a file's size, timestamps and inode must stay unchanged before it is
	// published, and how long a file must be missing before its deletion is published. The default
	// is DefaultQuiet. If negative, a file is published as soon as any later write would change its
	// timestamps: 20 ms after the last write, or 2 s on file systems that store whole seconds.
	Quiet time.Duration
	// Scan is the interval between full scans if change notifications are unavailable, and between
	// checks of linked files. The default is DefaultScan. After a slow scan, the Store waits ten
	// times as long as the scan took. If change notifications are available, the interval between
	// full scans is 30 times Scan, or up to 600 times Scan for a large directory. With more than 50
	// linked files, each check covers only the files that had a notification, plus a rotating subset
	// of the others.
	Scan time.Duration
	// Snapshot is the interval at which to publish the current content of a file that keeps
	// changing, such as a log. If zero, such a file is published only once it has been unchanged
	// for Quiet, and a warning is logged in the meantime. If Snapshot is set, the Store also logs
	// symbolic links and devices, which are never published.
	Snapshot time.Duration
	// NoWatch turns off change notifications. Set it for network file systems that other hosts
	// write to, because the operating system does not report those changes.
	NoWatch bool
	// ReadOnly prevents all writes to the directory, so that several Stores can open it. After a
	// restart, a read-only Store must hash all files again, and does not remember deletions. Create
	// and Delete fail.
	ReadOnly bool

	// Files is the maximum number of published files. Further files are logged and ignored. The
	// default is DefaultFiles. Each file uses about 0.5 KiB of memory.
	Files int
	// Deletions is the maximum number of tombstones (remembered deletions). The default is
	// DefaultDeletions.
	Deletions int
	// Partials is the maximum number of partial files. Beyond it, a new one evicts the oldest. The
	// default is DefaultPartials.
	Partials int

	// Room limits the storage that received files may use.
	Room Room

	// Reading, if not nil, is called when the Store starts to hash a file of at least ReadingFrom
	// bytes. It returns a function, ended, which the Store calls when hashing has finished. ended
	// receives the digest just before the file is published, or zero if the file has changed or
	// cannot be read. Until then, OpenReading can open the file.
	Reading func(is filemq.Entry) (ended func(filemq.SHA256))

	// Logger logs why a file cannot be published. If nil, warnings and errors go to slog.Default.
	Logger *slog.Logger
}

// ReadingFrom is the minimum size, in bytes, of a file for which Config.Reading is called.
const ReadingFrom = filestore.ReadingFrom

// Room limits the disk space that received files may use. Sizes are in bytes. A zero field means no
// limit.
type Room struct {
	File   int64 // maximum size of one file
	Folder int64 // maximum total size of the directory, including partial files
	// Reserve is the free space that must remain on the disk. If negative, it is 5% of the disk, but
	// at most 100 MiB. Open logs a warning if the free space is already below the reserve.
	Reserve int64
}

func (c Config) convert() filestore.Config {
	return filestore.Config{
		Dir: c.Dir, Links: c.Links, AllNames: c.AllNames, NoWatch: c.NoWatch, ReadOnly: c.ReadOnly,
		Quiet: c.Quiet, Scan: c.Scan, Snapshot: c.Snapshot,
		Files: c.Files, Deletions: c.Deletions, Partials: c.Partials,
		Room: filestore.Room(c.Room), Reading: c.Reading, Logger: c.Logger,
	}
}
