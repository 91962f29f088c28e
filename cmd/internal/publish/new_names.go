package publish

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

const (
	// dirsPerCheck is how many directories are examined per idleCheckInterval.
	dirsPerCheck = 50
	// mtimeResolution is how long a directory may change without getting a new modification time.
	mtimeResolution = 2 * time.Second
)

// newNames warns once when a file is added to a published directory, because --stay does not
// publish it.
type newNames struct {
	to   io.Writer
	dirs []knownDir // empty once the warning was printed
	next int        // index of the next directory to check
	last time.Time  // when the names were last checked
}

// knownDir is a directory as it was when the job started.
type knownDir struct {
	path     string
	names    []string               // sorted
	isWanted func(fs.DirEntry) bool // reports whether a restart would publish an entry
	checked  time.Time              // its modification time when it was last found to have no new entries
}

// add remembers a directory with its sorted entries.
func (n *newNames) add(dir string, entries []fs.DirEntry, isWanted func(fs.DirEntry) bool) {
	f := knownDir{path: dir, isWanted: isWanted}
	for _, entry := range entries {
		f.names = append(f.names, entry.Name())
	}
	n.dirs = append(n.dirs, f)
}

// check examines the next few directories, at most once per idleCheckInterval.
func (n *newNames) check(now time.Time, out *transfer.Printer) {
	if now.Sub(n.last) < idleCheckInterval {
		return
	}
	n.last = now
	for range min(len(n.dirs), dirsPerCheck) {
		path := n.dirs[n.next].firstNew(now)
		n.next = (n.next + 1) % len(n.dirs)
		if path == "" {
			continue
		}
		n.dirs = nil
		out.Clear()
		_ = out.Flush() // the printer retains the error
		const text = "%s is new and will not be sent: --stay watches only the files that existed when publish started. " +
			"Restart publish, pass --mirror, or serve the whole directory with zyre filemq server.\n"
		_, _ = fmt.Fprintf(n.to, text, console.Escape(path)) // there is no other place to report to
		return
	}
}

// firstNew returns the path of a new entry that a restart would publish, or "".
func (f *knownDir) firstNew(now time.Time) string {
	info, err := os.Stat(f.path)
	if err != nil || info.ModTime().Equal(f.checked) {
		return ""
	}
	if now.Sub(info.ModTime()).Abs() > mtimeResolution {
		f.checked = info.ModTime()
	}
	entries, _ := os.ReadDir(f.path) // an unreadable directory has no new entries to report
	for _, entry := range entries {
		name := entry.Name()
		_, isKnown := slices.BinarySearch(f.names, name)
		if !isKnown && f.isWanted(entry) {
			return filepath.Join(f.path, name)
		}
	}
	return ""
}
