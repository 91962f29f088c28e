package appendfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// damagedSuffix is appended to the name of the copy of a damaged file. Only the latest is kept.
const damagedSuffix = ".damaged"

// Damage describes the part of a file that Open could not read.
type Damage struct {
	Path  string // the damaged file
	Bytes int64  // how many bytes were skipped; zero if the file was intact
	Copy  string // path of a copy of the damaged file, or "" if none could be written
}

// Report logs a warning if there is any damage. consequence explains what it means to the user.
func (d Damage) Report(log *slog.Logger, consequence string) {
	if d.Bytes > 0 {
		log.Warn("skipped the damaged part of a file: "+consequence, "file", d.Path, "bytes", d.Bytes, "copy", d.Copy)
	}
}

// Damage returns the damage that Open found. Open repairs the file, so the next one finds none.
func (l *logFile) Damage() Damage { return l.damage }

// Read returns the live records of the file with the given name in root, sorted by key. It skips
// damage, and writes nothing. A missing file has no records.
func Read[R Record](root *os.Root, name string) ([]R, error) {
	l := newLog[R](root, name)
	err := l.read(func(*os.File, int64) {})
	return l.sorted(), err
}

// read applies all intact lines of the file, including a last one without a newline.
func (l *logFile) read(onDamage func(file *os.File, skipped int64)) error {
	info, err := l.root.Lstat(l.name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("the path exists, but is not a regular file: %w", fs.ErrExist)
	}
	file, err := l.root.Open(l.name)
	if err != nil {
		return err
	}
	defer file.Close() // it was only read
	lines := bufio.NewReader(file)
	var skipped int64
	for err == nil {
		var line []byte
		line, err = lines.ReadBytes('\n')
		for text := range Lines(line) {
			if !l.table.applyJSON(text) {
				skipped += int64(len(text))
			}
		}
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	if skipped > 0 {
		onDamage(file, skipped)
	}
	return nil
}

// noteDamage records the damage, and copies the file before compaction replaces it. A program must
// start on a full disk, so a failed copy is reported only through Damage.Copy.
func (l *logFile) noteDamage(file *os.File, skipped int64) {
	l.damage = Damage{Path: filepath.Join(l.root.Name(), l.name), Bytes: skipped}
	aside, err := l.root.Create(l.name + damagedSuffix)
	if err != nil {
		return
	}
	_, seekErr := file.Seek(0, io.SeekStart)
	_, err = io.Copy(aside, file)
	if errors.Join(seekErr, err, disk.Flush(aside), aside.Close()) != nil {
		_ = l.root.Remove(l.name + damagedSuffix) // frees the space
		return
	}
	l.damage.Copy = l.damage.Path + damagedSuffix
}
