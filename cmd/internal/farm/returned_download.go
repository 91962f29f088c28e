package farm

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
)

// maxDepth limits the directories in a returned path, which would otherwise use up disk space
// without counting toward a limit.
const maxDepth = 32

var errMalformed = errors.New("malformed file data from the worker")

// A returnDownload stores the files of one attempt of a job. Its input is untrusted.
type returnDownload struct {
	dir   *returnDir
	job   int
	spent budget
	saved []string
	err   error // the first one

	file *os.File // the file that is being written, or nil
	name string   // its final path in dir
	left uint64   // its missing bytes

	isPrivate bool // the next file is only for its owner
}

// Download begins an attempt of a job, and moves the files of its previous attempt out of the way.
// The caller must call Finish.
func (d *returnDir) Download(job int) *returnDownload {
	return &returnDownload{dir: d, job: job, err: d.setAside(job)}
}

// Add handles a chunk of type fileMark, dataMark or privateMark. After an error, it skips to the next file.
func (d *returnDownload) Add(mark byte, rest []byte) {
	if mark == privateMark {
		d.isPrivate = true
		return
	}
	var err error
	if mark == fileMark {
		d.discardIncomplete()
		err = d.begin(rest)
		d.isPrivate = false
	} else {
		err = d.write(rest)
	}
	if err == nil && d.left == 0 {
		err = d.complete()
	}
	if err != nil {
		d.err = cmp.Or(d.err, err)
		d.discardIncomplete()
	}
}

// Finish removes an incomplete file. It returns the paths of the complete ones, and the first error.
func (d *returnDownload) Finish() ([]string, error) {
	d.discardIncomplete()
	return d.saved, d.err
}

func (d *returnDownload) begin(header []byte) (err error) {
	size, n := binary.Uvarint(header)
	if n <= 0 {
		return errMalformed
	}
	name := string(header[n:])
	if !tree.IsValidPath(name) || strings.Count(name, "/") > maxDepth || !d.dir.accepts(d.job, name) {
		return fmt.Errorf("the worker sent %.200q, which is not a valid path here or was not requested", name)
	}
	if err := d.spent.spend(name, size); err != nil {
		return err
	}
	jobDir := strconv.Itoa(d.job)
	if err := d.dir.create(jobDir); err != nil {
		return err
	}
	d.name = path.Join(jobDir, name)
	if !d.dir.owns(jobDir) && d.dir.has(d.name) {
		return fmt.Errorf("%q already exists in a directory that zyre did not create: pass a new directory to --results",
			filepath.Join(d.dir.root.Name(), d.name))
	}
	d.left = size
	for _, dir := range []string{path.Dir(d.name), incompleteDir} {
		if err := d.dir.root.MkdirAll(dir, 0o777); err != nil {
			return err
		}
	}
	mode := os.FileMode(0o666)
	if d.isPrivate {
		mode = 0o600
	}
	d.file, err = d.dir.root.OpenFile(d.temporaryName(), os.O_RDWR|os.O_CREATE|os.O_TRUNC, mode)
	return err
}

// temporaryName is unique, because a job has one attempt at a time, whose files arrive in sequence.
func (d *returnDownload) temporaryName() string { return path.Join(incompleteDir, strconv.Itoa(d.job)) }

func (d *returnDownload) write(data []byte) error {
	if d.file == nil || uint64(len(data)) > d.left {
		return errMalformed
	}
	d.left -= uint64(len(data))
	_, err := d.file.Write(data)
	return err
}

func (d *returnDownload) complete() error {
	if err := d.file.Close(); err != nil {
		return err
	}
	if err := d.dir.root.Rename(d.temporaryName(), d.name); err != nil {
		return err
	}
	d.file = nil
	d.saved = append(d.saved, filepath.Join(d.dir.root.Name(), d.name))
	return nil
}

func (d *returnDownload) discardIncomplete() {
	if d.file == nil {
		return
	}
	_ = d.file.Close() // Its content is not needed.
	d.file = nil
	removeErr := d.dir.root.Remove(d.temporaryName())
	d.err = cmp.Or(d.err, removeErr, fmt.Errorf("the transfer of %q was interrupted", d.name))
}
