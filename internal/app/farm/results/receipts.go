package results

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
)

// receiptFormat is a line of the index for a finished job: its number, a digest of its input, the
// number of its files, and whether it passed. A job's last line counts.
const receiptFormat = "job %d %x %d %t\n"

// A receipt lets a resumed run check that a job's files are still there. The job log is not enough,
// because the directory may have been deleted, or reused by another run.
type receipt struct {
	input  string // see digest
	files  int
	passed bool
}

func digest(input string) string {
	sum := sha256.Sum256([]byte(input))
	return string(sum[:8])
}

// loadReceipt parses a line of the index. It ignores other lines, and a line that was cut short.
func (d *Dir) loadReceipt(line []byte) {
	var job int
	var r receipt
	if _, err := fmt.Sscanf(string(line), receiptFormat, &job, &r.input, &r.files, &r.passed); err == nil {
		d.receipts[job] = r
	}
}

// Record notes that the directory now contains all files of a finished job.
func (d *Dir) Record(job int, input string, passed bool) error {
	files, err := d.countFiles(job)
	if err == nil {
		_, err = fmt.Fprintf(d.index, receiptFormat, job, digest(input), files, passed)
	}
	return err
}

// HasPassed reports whether the directory still contains all files of a job that passed in an earlier run.
func (d *Dir) HasPassed(job int, input string) bool {
	r := d.receipts[job]
	if !r.passed || r.input != digest(input) {
		return false
	}
	files, err := d.countFiles(job)
	return err == nil && files >= r.files
}

func (d *Dir) countFiles(job int) (files int, _ error) {
	err := fs.WalkDir(d.root.FS(), strconv.Itoa(job), func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files++
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) { // The job returned nothing.
		return 0, nil
	}
	return files, err
}
