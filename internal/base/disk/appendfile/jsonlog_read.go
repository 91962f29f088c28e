package appendfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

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
	_, _, err := l.read()
	return l.sorted(), err
}

// read applies all intact lines of the file, including a last one without a newline. It returns
// how many bytes it has skipped. isCompact means that the file has only whole lines of live records, sorted by key.
func (l *logFile) read() (skipped int64, isCompact bool, err error) {
	info, err := l.root.Lstat(l.name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, true, nil
	}
	if err == nil && !info.Mode().IsRegular() {
		return 0, false, errtext.New("it is a symbolic link or another special file: replace it with a regular file, or remove it", fs.ErrExist)
	}
	file, err := disk.OpenFile(l.root, l.name, os.O_RDONLY, 0)
	if err != nil {
		return 0, false, err
	}
	defer file.Close() // it was only read
	lines := bufio.NewReaderSize(file, readSize)
	var surplus int64 // the bytes that compaction would remove or move
	previous := ""
	for err == nil {
		var line []byte
		line, err = readLine(lines)
		surplus += int64(len(line))
		for text := range Lines(line) {
			key, ok := l.table.applyJSON(text)
			if !ok {
				skipped += int64(len(text))
			} else if key > previous && text[len(text)-1] == '\n' {
				surplus -= int64(len(text))
			}
			previous = key
		}
	}
	if errors.Is(err, io.EOF) {
		return skipped, surplus == 0, nil
	}
	return 0, false, err
}

const readSize = 32 << 10

// readLine is like r.ReadBytes for a newline, but the line is valid only until the next read.
func readLine(r *bufio.Reader) ([]byte, error) {
	line, err := r.ReadSlice('\n')
	if !errors.Is(err, bufio.ErrBufferFull) {
		return line, err
	}
	line = bytes.Clone(line)
	rest, err := r.ReadBytes('\n')
	return append(line, rest...), err
}
