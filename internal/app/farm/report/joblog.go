package report

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/farm"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

// logHeader is the first line of a job log, version 1. The result comes last, so that a line
// that a crash has cut has none.
const logHeader = "job\tservice\tinput\tworker\tbegan\tseconds\texit\ttree\twhy\tresult"

// The columns that a resumed run reads, and the number of all.
const (
	serviceColumn = 1
	inputColumn   = 2
	treeColumn    = 7
	resultColumn  = 9
	columns       = 10
)

// maxLogLine bounds a line of a job log. An escape has up to four bytes for one of the input.
const maxLogLine = 5 * console.MaxLine

// final lists the verdicts that a resumed run accepts, the best first.
var final = []farm.Verdict{farm.OK, farm.Failed, farm.InDoubt}

// A jobLog is a file with a line for each job that has ended, and tabs between its columns.
type jobLog struct {
	file    *os.File
	service string
	isNew   bool          // the run replaces its content
	earlier []earlierLine // sorted by key and rank
}

// An earlierLine is a job that the log had. It is small, because there may be millions.
type earlierLine struct {
	key     [11]byte // digest of the service and the input
	rank    uint8    // index in final
	isTaken bool
	tree    uint32
}

func (e *earlierLine) verdict() farm.Verdict { return final[e.rank] }

func lineKey(service, input string) [11]byte {
	sum := sha256.Sum256([]byte(service + "\t" + input))
	return [11]byte(sum[:])
}

func treeKey(id string) uint32 { return crc32.ChecksumIEEE([]byte(id)) }

// cell returns text for one column, which a spreadsheet takes for neither a formula nor a quotation.
func cell(text string) string {
	text = safetext.Cell(safetext.Line(text))
	if strings.Contains(text, `"`) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}

// unquoted removes the quotes that cell or a spreadsheet has added.
func unquoted(text string) string {
	if len(text) < 2 || text[0] != '"' || text[len(text)-1] != '"' {
		return text
	}
	return strings.ReplaceAll(text[1:len(text)-1], `""`, `"`)
}

func openLog(path, service string, resume bool) (*jobLog, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		if resume {
			return nil, fmt.Errorf("%s is no regular file, so --resume cannot read it", path)
		}
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
		return &jobLog{file: file, service: service, isNew: true}, err
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	l := &jobLog{file: file, service: service, isNew: true}
	if err = filelock.Lock(file); !errors.Is(err, filelock.ErrInUse) { // Some file systems have no locks.
		err = l.read(resume)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	return l, nil
}

// read checks that the file is empty or a job log. If resume is true, it notes the jobs.
func (l *jobLog) read(resume bool) error {
	isFirst := true
	isOther := false
	err := console.Lines(l.file, maxLogLine, func(line []byte, _ bool) bool {
		fields := strings.Split(string(line), "\t")
		for i := range fields {
			fields[i] = unquoted(fields[i])
		}
		if isFirst {
			isFirst = false
			isOther = !strings.HasPrefix(strings.Join(fields, "\t"), logHeader)
			l.isNew = !resume
			return resume && !isOther
		}
		if len(fields) < columns {
			return true
		}
		if rank := slices.Index(final, farm.Verdict(strings.TrimSpace(fields[resultColumn]))); rank >= 0 {
			key := lineKey(fields[serviceColumn], fields[inputColumn])
			l.earlier = append(l.earlier, earlierLine{key: key, rank: uint8(rank), tree: treeKey(fields[treeColumn])})
		}
		return true
	})
	if isOther {
		return errors.New("the file is no job log of zyre: choose another one, or remove it")
	}
	slices.SortFunc(l.earlier, func(a, b earlierLine) int {
		return cmp.Or(bytes.Compare(a.key[:], b.key[:]), cmp.Compare(a.rank, b.rank))
	})
	return cmp.Or(err, l.checkEncoding(resume))
}

// checkEncoding refuses to append to a file in UTF-16.
func (l *jobLog) checkEncoding(resume bool) error {
	var first [1]byte
	if _, err := l.file.ReadAt(first[:], 0); err == nil && resume && first[0] >= 0xfe {
		return errors.New("the job log was saved as UTF-16: save it as UTF-8")
	}
	return nil
}

// begin starts a new log, or ends the last line of the old one.
func (l *jobLog) begin() error {
	info, err := l.file.Stat()
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		return l.write(logHeader)
	case l.isNew:
		if err = l.file.Truncate(0); err == nil {
			_, err = l.file.Seek(0, io.SeekStart)
		}
		if err == nil {
			return l.write(logHeader)
		}
	default:
		var last [1]byte
		if _, err = l.file.Seek(-1, io.SeekEnd); err == nil {
			_, err = l.file.Read(last[:])
		}
		if err == nil && last[0] != '\n' {
			return l.write("")
		}
	}
	return err
}

// take returns the best line for an input that no job has taken, or nil. So equal lines of the
// input count one by one, and their order does not matter.
func (l *jobLog) take(input string) *earlierLine {
	if len(l.earlier) == 0 {
		return nil
	}
	key := lineKey(unquoted(cell(l.service)), unquoted(cell(input)))
	i := sort.Search(len(l.earlier), func(i int) bool {
		order := bytes.Compare(l.earlier[i].key[:], key[:])
		return order > 0 || order == 0 && !l.earlier[i].isTaken
	})
	if i == len(l.earlier) || l.earlier[i].key != key {
		return nil
	}
	l.earlier[i].isTaken = true
	return &l.earlier[i]
}

func (l *jobLog) add(result *farm.Result, tree string) error {
	var began, exit string
	if !result.Began.IsZero() {
		began = result.Began.Format(time.RFC3339)
	}
	if result.Exit >= 0 {
		exit = strconv.Itoa(result.Exit)
	}
	return l.write(strings.Join([]string{
		strconv.Itoa(result.Number), cell(l.service), cell(result.Input), cell(workerOf(result)), began,
		seconds(result.Took), exit, tree, cell(result.Why), string(result.Verdict),
	}, "\t"))
}

func (l *jobLog) write(line string) error {
	if _, err := l.file.WriteString(line + "\n"); err != nil {
		return fmt.Errorf("--joblog: %w", err)
	}
	return nil
}
