package dirstore

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/preset"
)

// Defaults of Config.
const (
	DefaultQuiet     = time.Second
	DefaultScan      = time.Second
	DefaultFiles     = 1_000_000
	DefaultDeletions = 100_000
	DefaultPartials  = 1000
)

// Config is the configuration of a Store. Only Dir is required.
type Config struct {
	// Dir is the folder. It must exist.
	Dir string
	// Links are folders that link files may point into. A link file NAME.ln has a path in
	// its first line, and is published as NAME with the content of that path. If empty,
	// link files are ignored.
	Links []string
	// AllNames publishes and accepts hidden files, whose names begin with a dot, and
	// files whose names end in .ln. Other FILEMQ programs refuse or change such names, so
	// use it only if this package serves both ends. Links must be empty.
	AllNames bool
	// Quiet is how long the size, times and inode of a file must stay the same before it
	// is published, and how long a file must be missing before its deletion is published.
	// If zero, it is DefaultQuiet. If negative, a file is published as soon as its times
	// would show every later write: 20 ms after the last one, or 2 s on file systems with
	// times in whole seconds.
	Quiet time.Duration
	// Scan is the time between two scans of the whole folder if the system does not
	// report changes, and between two checks of files behind links. If zero, it is
	// DefaultScan. After a slow scan, the next one waits ten times as long as the scan
	// took. If the system reports changes, the whole folder is scanned 30 times less
	// often, and a large one up to 600 times. Of more than 50 files behind links, each check
	// covers those that the system reports, and some of the others in turn.
	Scan time.Duration
	// Snapshot is the interval at which the present content of a file that keeps
	// changing, such as a log, is published. If zero, such a file is published once it
	// has not changed for Quiet, and a warning names it meanwhile. With Snapshot, the log
	// also names symbolic links and devices, which are never published.
	Snapshot time.Duration
	// NoWatch ignores the changes that the system reports. Set it for network folders
	// that other hosts write to, because the system does not report those changes.
	NoWatch bool
	// ReadOnly makes the Store write nothing to the folder, so that several Stores can
	// open it. After a restart, it has to compute all digests again, and has forgotten
	// deletions. Create and Delete fail.
	ReadOnly bool

	// Files is the maximum number of published files. Others are logged and ignored. If
	// zero, it is DefaultFiles. A file takes about half a KiB of memory.
	Files int
	// Deletions is the maximum number of remembered deletions. If zero, it is
	// DefaultDeletions.
	Deletions int
	// Partials is the maximum number of incomplete files. A new one replaces the oldest.
	// If zero, it is DefaultPartials.
	Partials int

	// Room limits the files that are delivered to the folder.
	Room Room

	// Reading is called when the Store begins to read a file of ReadingFrom bytes or more
	// for its digest. Until ended, which it returns, is called, OpenReading opens the file.
	// ended gets the digest right before the file is published, or zero if it has changed
	// or can't be read. Reading may be nil.
	Reading func(is filemq.Entry) (ended func(filemq.SHA256))

	// Logger receives files that can't be published, with the reason. If nil, nothing is
	// logged.
	Logger *slog.Logger

	configHooks
}

// ReadingFrom is the size, in bytes, from which Config.Reading is told of files.
const ReadingFrom = 4 << 20

// withDefaults returns c with defaults for zero fields.
func (c Config) withDefaults() Config {
	c.Quiet = cmp.Or(c.Quiet, DefaultQuiet)
	c.Quiet = max(c.Quiet, 0)
	preset.Set(&c.Scan, DefaultScan)
	preset.Set(&c.Files, DefaultFiles)
	preset.Set(&c.Deletions, DefaultDeletions)
	preset.Set(&c.Partials, DefaultPartials)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}
