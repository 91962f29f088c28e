package farm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
)

const (
	// retriedDir holds the files of attempts that were followed by another one.
	retriedDir = "retried"
	// incompleteDir holds files while they arrive, so that a killed run leaves no truncated result.
	incompleteDir = ".zyre-incomplete"
)

// ownName matches the names of the subdirectories that runs create.
var ownName = regexp.MustCompile(`^([0-9]+|` + retriedDir + `)$`)

// A returnDir is the results directory of a run, with one subdirectory for each job. Its index file lists
// the subdirectories that runs have created, one per line, so that a later run can remove outdated
// results without touching anything else. It also contains the receipts of finished jobs. The methods
// of a Dir are safe for concurrent use.
type returnDir struct {
	patterns tree.Patterns
	origin   string // what the files depend on besides a job's input; several job logs may share the directory
	root     *os.Root
	index    *disk.Locked
	lines    *appendfile.Writer // appends to index
	receipts map[int]receipt    // what earlier runs returned, by job number; read-only after openReturnDir

	isTemporary bool // Close removes it

	mu        sync.Mutex
	isOwn     map[string]bool // guarded by mu; the content of the index
	unmatched tree.Patterns   // guarded by mu; the patterns for which no file has arrived
}

// openReturnDir creates or opens a directory for the files that match patterns. Unless resume is true, it
// removes the results of earlier runs. The directory must be closed.
func openReturnDir(path string, patterns tree.Patterns, resume bool) (*returnDir, error) {
	if err := disk.MkdirAll(path, 0o777); err != nil {
		return nil, err
	}
	root, err := disk.OS.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	index, err := disk.OpenLocked(root, tree.ResultsIndexFile, os.O_RDWR|os.O_CREATE, 0o666)
	if errors.Is(err, disk.ErrInUse) {
		err = errors.New("another run is using the directory: choose a different one")
	}
	if err != nil {
		return nil, errors.Join(err, root.Close())
	}
	d := &returnDir{
		patterns: patterns, root: root, index: index,
		receipts: map[int]receipt{}, isOwn: map[string]bool{}, unmatched: slices.Clone(patterns),
	}
	if err := d.load(resume); err != nil {
		return nil, errors.Join(err, index.Close(), root.Close())
	}
	d.lines = appendfile.NewWriter(index.File)
	return d, nil
}

// openTemporaryReturnDir creates a directory that Close removes.
func openTemporaryReturnDir(patterns tree.Patterns) (*returnDir, error) {
	path, err := tempdir.Make("", "zyre-results-")
	if err != nil {
		return nil, err
	}
	d, err := openReturnDir(path, patterns, false)
	if err != nil {
		return nil, errors.Join(err, tempdir.Remove(path))
	}
	d.isTemporary = true
	return d, nil
}

func (d *returnDir) load(resume bool) error {
	err := console.EachLine(d.index, console.MaxLine, func(line []byte, _ bool) bool {
		if ownName.Match(line) {
			d.isOwn[string(line)] = true
		} else if resume {
			d.loadReceipt(line)
		}
		return true
	})
	if err == nil {
		err = d.root.RemoveAll(incompleteDir)
	}
	if err != nil || resume {
		return err
	}
	for name := range d.isOwn {
		if err := d.root.RemoveAll(name); err != nil {
			return err
		}
	}
	clear(d.isOwn)
	return d.index.Truncate(0)
}

// Close releases the directory.
func (d *returnDir) Close() error {
	err := errors.Join(d.root.RemoveAll(incompleteDir), d.index.Close(), d.root.Close())
	if d.isTemporary {
		return errors.Join(err, tempdir.Remove(d.root.Name()))
	}
	return err
}

// Release removes the files of a job if the directory is temporary.
func (d *returnDir) Release(job int) {
	if d.isTemporary {
		_ = d.root.RemoveAll(strconv.Itoa(job)) // Close tries again.
	}
}

// Unmatched returns the patterns for which no job has returned a file.
func (d *returnDir) Unmatched() tree.Patterns {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.unmatched)
}

// accepts reports whether a job was asked to return name.
func (d *returnDir) accepts(job int, name string) bool {
	matches := func(pattern string) bool { return expandPatterns(tree.Patterns{pattern}, job, anySlot).Matches(name) }
	d.mu.Lock()
	d.unmatched = slices.DeleteFunc(d.unmatched, matches)
	d.mu.Unlock()
	return slices.ContainsFunc(d.patterns, matches)
}

// Select returns those of a job's stored files that match patterns.
func (d *returnDir) Select(job int, paths []string, patterns tree.Patterns) (selected []string) {
	patterns = expandPatterns(patterns, job, anySlot)
	jobDir := filepath.Join(d.root.Name(), strconv.Itoa(job))
	for _, path := range paths {
		if name, err := filepath.Rel(jobDir, path); err == nil && patterns.Matches(filepath.ToSlash(name)) {
			selected = append(selected, path)
		}
	}
	return selected
}

// create makes a subdirectory and adds it to the index, unless it exists.
func (d *returnDir) create(name string) error {
	err := disk.Mkdir(d.root, name, 0o777)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := d.lines.Append([]byte(name + "\n")); err != nil {
		return errors.Join(err, d.root.Remove(name))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isOwn[name] = true
	return nil
}

// setAside moves the files of a job's previous attempt to retried/JOB-N, with the first unused N.
func (d *returnDir) setAside(job int) error {
	name := strconv.Itoa(job)
	if !d.owns(name) || !d.has(name) {
		return nil
	}
	if err := d.create(retriedDir); err != nil {
		return err
	}
	for n := 1; ; n++ {
		if aside := fmt.Sprintf("%s/%d-%d", retriedDir, job, n); !d.has(aside) {
			return d.root.Rename(name, aside)
		}
	}
}

// owns reports whether a run created the subdirectory name.
func (d *returnDir) owns(name string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.isOwn[name]
}

func (d *returnDir) has(name string) bool {
	_, err := d.root.Lstat(name)
	return err == nil
}
