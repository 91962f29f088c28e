package farm

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strconv"
)

// receiptFormat is a line of the index for a finished job: its number, a digest of its input, the
// number and total size of its files, and whether it passed. A job's last line counts.
const receiptFormat = "job %d %x %d %d %t\n"

// A receipt lets a resumed run check that a job's files are still there. The job log is not enough,
// because the files may have been deleted, truncated by a power cut, or replaced by another run.
type receipt struct {
	input  string // see digest
	stored usage
	passed bool
}

// usage is the number and total size of a job's files.
type usage struct{ files, bytes int64 }

func digest(input string) string {
	sum := sha256.Sum256([]byte(input))
	return string(sum[:8])
}

// loadReceipt parses a line of the index. It ignores other lines, and a line that was cut short.
func (d *returnDir) loadReceipt(line []byte) {
	var job int
	var r receipt
	if _, err := fmt.Sscanf(string(line), receiptFormat, &job, &r.input, &r.stored.files, &r.stored.bytes, &r.passed); err == nil {
		d.receipts[job] = r
	}
}

// Record notes that the directory now contains all files of a finished job.
func (d *returnDir) Record(job int, input string, passed bool) error {
	_, stored, err := d.measure(job)
	if err == nil {
		err = d.lines.Append(fmt.Appendf(nil, receiptFormat, job, digest(input+d.origin), stored.files, stored.bytes, passed))
	}
	return err
}

// HasPassed reports whether the directory still contains all files of a job that passed in an earlier run.
func (d *returnDir) HasPassed(job int, input string) bool {
	_, isComplete := d.Earlier(job, input)
	return isComplete && d.receipts[job].passed
}

// Earlier returns the files of a job that an earlier run finished, if the directory still contains all
// of them.
func (d *returnDir) Earlier(job int, input string) (paths []string, isComplete bool) {
	r := d.receipts[job]
	if r.input != digest(input+d.origin) && r.input != digest(input) { // Up to 0.10.0, an index has no origin.
		return nil, false
	}
	paths, now, err := d.measure(job)
	if err != nil || now.files < r.stored.files || now.bytes < r.stored.bytes {
		return nil, false
	}
	if !d.owns(strconv.Itoa(job)) {
		paths = nil // They may be the user's own.
	}
	return paths, true
}

func (d *returnDir) measure(job int) (paths []string, u usage, _ error) {
	err := fs.WalkDir(d.root.FS(), strconv.Itoa(job), func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			paths = append(paths, filepath.Join(d.root.Name(), name))
			u.files++
			u.bytes += info.Size()
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) { // The job returned nothing.
		return nil, usage{}, nil
	}
	return paths, u, err
}
