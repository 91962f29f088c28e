package publishcmd

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

const (
	// foldersPerLook is how many folders are looked at in one restCheckInterval.
	foldersPerLook = 50
	// timeGrain is how long a folder may change without getting another time.
	timeGrain = 2 * time.Second
)

// newNames says once that a published folder has got a name which --stay does not follow.
type newNames struct {
	to      io.Writer
	folders []knownFolder // empty once it has been said
	next    int           // the folder whose turn it is
	last    time.Time     // of the last look
}

// A knownFolder is a folder as it was at the start.
type knownFolder struct {
	path    string
	names   []string  // sorted
	checked time.Time // its modification time when it had no other names
}

// add remembers a folder with its sorted entries.
func (n *newNames) add(dir string, entries []fs.DirEntry) {
	f := knownFolder{path: dir}
	for _, entry := range entries {
		f.names = append(f.names, entry.Name())
	}
	n.folders = append(n.folders, f)
}

// look checks the next folders, unless it has just done so.
func (n *newNames) look(now time.Time, out *transferPrinter) {
	if now.Sub(n.last) < restCheckInterval {
		return
	}
	n.last = now
	for range min(len(n.folders), foldersPerLook) {
		path := n.folders[n.next].firstNew(now)
		n.next = (n.next + 1) % len(n.folders)
		if path == "" {
			continue
		}
		n.folders = nil
		out.clear()
		_ = out.Flush() // the error sticks to the printer
		const text = "%s is left out, like all new names: --stay follows the files that were there at its start. " +
			"Start it again, or serve the whole folder with zyre filemq server.\n"
		_, _ = fmt.Fprintf(n.to, text, console.Escape(path)) // there is no other place to report to
		return
	}
}

// firstNew returns the path of a new entry that another start would consider, or "".
func (f *knownFolder) firstNew(now time.Time) string {
	info, err := os.Stat(f.path)
	if err != nil || info.ModTime().Equal(f.checked) {
		return ""
	}
	if now.Sub(info.ModTime()).Abs() > timeGrain {
		f.checked = info.ModTime()
	}
	entries, _ := os.ReadDir(f.path) // what cannot be read has no names to report
	for _, entry := range entries {
		name := entry.Name()
		_, isKnown := slices.BinarySearch(f.names, name)
		if !isKnown && !strings.HasPrefix(name, ".") && !textfile.IsLeftover(name) {
			return filepath.Join(f.path, name)
		}
	}
	return ""
}
