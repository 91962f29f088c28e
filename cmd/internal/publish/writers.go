package publish

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// contentOptions decides when a file is complete enough to be published. The user of a one-shot
// publication has said that it is. A standing offer also sees files while they are overwritten.
func (p *Job) contentOptions(node *zyre.Node) content.Options {
	opt := content.Options{Quiet: -1, Logger: p.Logger}
	hooks.Of(&opt).Admit = p.admitted.admit
	if p.Archive {
		p.links.guard = hooks.Guard(node)
		hooks.Of(&opt).Archive = true
		hooks.Of(&opt).KeepsLink = p.keepsLink
	}
	if !p.Stay {
		hooks.Of(&opt).KeepsCopies = true
		return opt
	}
	opt.Quiet = dirstore.DefaultQuiet
	hooks.Of(&opt).MissingSource = p.sources.missing
	if p.expectsDevices() {
		w := &writers{notes: p.Stderr, reported: map[string]string{}}
		hooks.Of(&opt).IsIncomplete = w.isWriting
	}
	return opt
}

// maxWritersAge is how long one search of /proc serves all files. A process that has written to a file
// since then has also restarted the file's stable time, which is longer.
const maxWritersAge = dirstore.DefaultQuiet / 2

// writers finds out whether files are open for writing. It asks the kernel, and searches /proc for the name
// of the writer, or if the kernel does not answer. It is not safe for concurrent use.
type writers struct {
	notes     io.Writer
	reported  map[string]string // the process that each file is waiting for; "" if it is hidden
	hasWarned bool              // the warning about unknown writers has been printed

	searched    time.Time
	descriptors map[string][]string // paths in /proc, by the base name of their file
}

// isWriting reports whether a process has the file open for writing, and prints one notice per process. If
// that cannot be determined, it reports false, and warns the first time.
func (w *writers) isWriting(path string) bool {
	isOpen, err := hasWriter(path)
	process := ""
	if isOpen || err != nil {
		process = w.find(path)
	}
	if isOpen || process != "" {
		w.report(path, process)
		return true
	}
	delete(w.reported, path)
	if err != nil && !w.hasWarned {
		w.hasWarned = true
		fmt.Fprintf(w.notes, "zyre: warning: cannot tell whether %s is still being written (%v), so devices might install half a copy: "+
			"write each new version under another name, and then rename it\n", console.Escape(path), err)
	}
	return false
}

// report prints, once, that a file is waiting for the process with this directory in /proc.
func (w *writers) report(path, process string) {
	if last, isWaiting := w.reported[path]; isWaiting && (last == process || process == "") {
		return
	}
	w.reported[path] = process
	writer := "another process"
	if process != "" {
		name, _ := os.ReadFile(process + "/comm") // The process may have exited.
		writer = fmt.Sprintf("process %s (%s)", filepath.Base(process), console.Escape(strings.TrimSpace(string(name))))
	}
	fmt.Fprintf(w.notes, "zyre: waiting to publish %s, because %s has it open for writing\n", console.Escape(path), writer)
}

// find returns the directory in /proc of a process that is writing to the file, or "" if it sees none.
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
