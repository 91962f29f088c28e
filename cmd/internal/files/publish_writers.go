package files

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// contentOptions decides when a file is complete enough to be published. The user of a one-shot
// publication has said that it is. A standing offer also sees files while they are overwritten.
func (p *publishJob) contentOptions() content.Options {
	if !p.Stay {
		return content.Options{Quiet: -1, Logger: p.Logger}
	}
	opt := content.Options{Quiet: dirstore.DefaultQuiet, Logger: p.Logger}
	if p.expectsDevices() && runtime.GOOS == "linux" {
		w := &writers{notes: p.Stderr, reported: map[string]string{}}
		hooks.Of(&opt).IsIncomplete = w.isWriting
	}
	return opt
}

// maxWritersAge is how long one search of /proc serves all files. A process that has written to a file
// since then has also restarted the file's stable time, which is longer.
const maxWritersAge = dirstore.DefaultQuiet / 2

// writers finds the processes that have a file open for writing. Unless this process runs as root, it sees
// only those of its own user. It is not safe for concurrent use.
type writers struct {
	notes    io.Writer
	reported map[string]string // the process that each file is waiting for

	searched    time.Time
	descriptors map[string][]string // paths in /proc, by the base name of their file
}

// isWriting reports whether a process has the file open for writing, and says so once for each process.
func (w *writers) isWriting(path string) bool {
	process := w.find(path)
	if process == "" {
		delete(w.reported, path)
		return false
	}
	if w.reported[path] != process {
		w.reported[path] = process
		name, _ := os.ReadFile(process + "/comm") // The process may have exited.
		fmt.Fprintf(w.notes, "zyre: waiting to publish %s, because process %s (%s) has it open for writing\n",
			console.Escape(path), filepath.Base(process), console.Escape(strings.TrimSpace(string(name))))
	}
	return true
}

// find returns the directory in /proc of a process that is writing to the file, or "".
func (w *writers) find(path string) string {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return "" // The store reports the problem.
	}
	if time.Since(w.searched) > maxWritersAge {
		w.search()
	}
	for _, descriptor := range w.descriptors[filepath.Base(path)] {
		open, openErr := os.Stat(descriptor)
		file, err := os.Stat(path)
		if openErr == nil && err == nil && os.SameFile(open, file) {
			return filepath.Dir(filepath.Dir(descriptor))
		}
	}
	return ""
}

// search lists the descriptors that are open for writing. It does not touch their files, which may be on
// a network file system that hangs.
func (w *writers) search() {
	w.descriptors = map[string][]string{}
	for _, process := range namesIn("/proc") {
		if process[0] < '0' || process[0] > '9' {
			continue
		}
		dir := "/proc/" + process + "/fd/"
		for _, number := range namesIn(dir) {
			// The permissions of the link show the access mode of the descriptor.
			if link, err := os.Lstat(dir + number); err != nil || link.Mode()&0o200 == 0 {
				continue
			}
			if target, err := os.Readlink(dir + number); err == nil && filepath.IsAbs(target) {
				name := filepath.Base(target)
				w.descriptors[name] = append(w.descriptors[name], dir+number)
			}
		}
	}
	w.searched = time.Now()
}

// namesIn returns the entries of a directory, or none if it cannot be read.
func namesIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // The process may belong to another user, or have exited.
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}
