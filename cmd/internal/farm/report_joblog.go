package farm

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
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// logHeader is the first line of a job log, version 1. The result is the last column, so a line that
// was truncated by a crash has no valid result and is ignored.
const logHeader = "job\tservice\tinput\tworker\tbegan\tseconds\texit\ttree\twhy\tresult"

// The columns that a later run reads, and the total number of columns.
const (
	numberColumn  = 0
	serviceColumn = 1
	inputColumn   = 2
	secondsColumn = 5
	exitColumn    = 6
	treeColumn    = 7
	whyColumn     = 8
	resultColumn  = 9
	columns       = 10
)

// flakyPrefix begins the reason of a flaky job. Its result is "ok", which all releases understand.
const flakyPrefix = "flaky: "

// maxLogLine limits a line of a job log. Escaping expands one input byte to at most four.
const maxLogLine = 5 * console.MaxLine

// flushDelay is how long a line of the job log may stay unflushed. A flush for every line would
// limit the rate of short jobs.
const flushDelay = time.Second

// finalVerdicts lists the verdicts that a resumed run accepts as finished, best first.
var finalVerdicts = []Verdict{OK, Failed, InDoubt}

// A jobLog is a tab-separated file with one line for each finished job.
type jobLog struct {
	file       *disk.Locked
	lines      *appendfile.Writer // nil before begin
	hasZeros   bool               // a power cut has damaged some lines
	service    string
	startsOver bool       // begin truncates the file instead of appending
	earlier    []logEntry // after begin, sorted by key, and with the best entries first
}

// A logEntry is a job from an earlier run. It takes only 28 bytes, because there may be millions.
type logEntry struct {
	key       [11]byte // digest of the service and the input
	rank      uint8    // index in finalVerdicts
	isClaimed bool     // a job of this run was matched to it
	isFlaky   bool
	isStale   bool  // the job has run with another tree
	exit      uint8 // at most 255; zero if unknown
	number    int32
	seconds   float32
	tree      uint32 // see treeKey
}

func (e *logEntry) verdict() Verdict { return finalVerdicts[e.rank] }

func parseEntry(fields []string, rank int) logEntry {
	// A spreadsheet may have written a decimal comma. A bad number only affects the order of jobs.
	seconds, _ := strconv.ParseFloat(strings.Replace(fields[secondsColumn], ",", ".", 1), 32)
	number, _ := strconv.ParseInt(fields[numberColumn], 10, 32) // A bad one counts as changed.
	exit, _ := strconv.ParseUint(fields[exitColumn], 10, 8)
	return logEntry{
		exit:    uint8(exit),
		number:  int32(number),
		key:     lineKey(fields[serviceColumn], fields[inputColumn]),
		rank:    uint8(rank),
		isFlaky: finalVerdicts[rank] == OK && strings.HasPrefix(fields[whyColumn], flakyPrefix),
		seconds: float32(seconds),
		tree:    treeKey(fields[treeColumn]),
	}
}

func (l *jobLog) keyOf(input string) [11]byte {
	return lineKey(unquote(encodeCell(l.service)), unquote(encodeCell(input)))
}

func lineKey(service, input string) [11]byte {
	sum := sha256.Sum256([]byte(service + "\t" + input))
	return [11]byte(sum[:])
}

func treeKey(id string) uint32 { return crc32.ChecksumIEEE([]byte(id)) }

// encodeCell escapes text for one column, so that a spreadsheet does not interpret it as a formula or
// as quoted.
func encodeCell(text string) string {
	text = usertext.Cell(usertext.Line(text))
	if strings.Contains(text, `"`) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}

// unquote removes the quotes that encodeCell or a spreadsheet added.
func unquote(text string) string {
	if len(text) < 2 || text[0] != '"' || text[len(text)-1] != '"' {
		return text
	}
	return strings.ReplaceAll(text[1:len(text)-1], `""`, `"`)
}

func splitCells(line []byte) []string {
	cells := strings.Split(string(line), "\t")
	for i := range cells {
		cells[i] = unquote(cells[i])
	}
	return cells
}

func openLog(path, service string, resume bool, notes io.Writer) (*jobLog, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		if resume {
			return nil, fmt.Errorf("%s is not a regular file, so --resume cannot read it", path)
		}
		file, err := disk.OS.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
		return &jobLog{file: &disk.Locked{File: file}, service: service, startsOver: true}, err
	}
	if _, err := disk.PrepareStore(path); err != nil {
		return nil, err
	}
	if disk.StartsWithZeros(path) {
		aside, err := disk.SetAside(disk.OS, path)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(notes, "zyre: the job log is damaged, as after a power cut, and was renamed to %s: all jobs will run\n", aside)
	}
	file, err := disk.OpenLocked(disk.OS, path, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	l := &jobLog{file: file, service: service, startsOver: true}
	if err := l.read(resume); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	if l.hasZeros && resume {
		fmt.Fprintf(notes, "zyre: %s contains zeros, as after a power cut: the jobs whose lines were lost will run again\n", path)
	}
	return l, nil
}

func (l *jobLog) close() error {
	if l.lines == nil {
		return l.file.Close()
	}
	return errors.Join(l.lines.Sync(), l.file.Close())
}

// read checks that the file is empty or a job log, so that no other file is overwritten, and loads
// its entries.
func (l *jobLog) read(resume bool) error {
	// New lines are appended in UTF-8, so the header must not need any conversion.
	start, _ := io.ReadAll(io.NewSectionReader(l.file, 0, int64(len(logHeader)))) // EachLine reports an unreadable file.
	isUTF8 := utf8.Valid(start) && !slices.Contains(start, 0)
	if resume && !isUTF8 {
		return errors.New("the file is not text in UTF-8: save the job log as UTF-8, or choose another file")
	}
	isFirst := true
	isOtherFile := false
	err := console.EachLine(l.file, maxLogLine, func(line []byte, _ bool) bool {
		if isFirst {
			isFirst = false
			isOtherFile = !strings.HasPrefix(strings.Join(splitCells(line), "\t"), logHeader)
			l.startsOver = !resume
		}
		for line := range appendfile.Lines(line) {
			l.hasZeros = l.hasZeros || line[0] == 0
			fields := splitCells(line)
			if len(fields) < columns {
				continue
			}
			if rank := slices.Index(finalVerdicts, Verdict(strings.TrimSpace(fields[resultColumn]))); rank >= 0 {
				l.earlier = append(l.earlier, parseEntry(fields, rank))
			}
		}
		return !isOtherFile
	})
	if isOtherFile {
		return errors.New("the file is not a zyre job log, or a newer version wrote it: choose another file")
	}
	return err
}

// begin writes the header of a new log, or prepares an existing one for appending the results of a tree.
func (l *jobLog) begin(treeID string) error {
	for i := range l.earlier {
		l.earlier[i].isStale = l.earlier[i].tree != treeKey(treeID)
	}
	order.Sort(l.earlier, func(a, b logEntry) int {
		return cmp.Or(bytes.Compare(a.key[:], b.key[:]), order.FalseFirst(a.isStale, b.isStale), cmp.Compare(a.rank, b.rank), cmp.Compare(a.number, b.number))
	})
	info, err := l.file.Stat()
	if err != nil {
		return err
	}
	if l.startsOver && info.Mode().IsRegular() { // A pipe or a terminal cannot be truncated.
		if err := l.file.Truncate(0); err != nil {
			return err
		}
	}
	l.lines = appendfile.NewWriter(l.file.File)
	if !l.startsOver {
		return nil
	}
	return l.write(logHeader)
}

// claim returns the best unclaimed entry for an input, or nil. Each entry matches one job, so
// duplicate input lines are counted correctly and the order of the input does not matter.
func (l *jobLog) claim(input string) *logEntry {
	if len(l.earlier) == 0 {
		return nil
	}
	key := l.keyOf(input)
	i := sort.Search(len(l.earlier), func(i int) bool {
		if order := bytes.Compare(l.earlier[i].key[:], key[:]); order != 0 {
			return order > 0
		}
		return !l.earlier[i].isClaimed // Entries with the same key are claimed from the front.
	})
	if i == len(l.earlier) || l.earlier[i].key != key {
		return nil
	}
	l.earlier[i].isClaimed = true
	return &l.earlier[i]
}

// find returns the best entry for an input, or nil. It runs concurrently with claim, so the caller must not read isClaimed.
func (l *jobLog) find(input string) *logEntry {
	key := l.keyOf(input)
	i, isKnown := sort.Find(len(l.earlier), func(i int) int { return bytes.Compare(key[:], l.earlier[i].key[:]) })
	if !isKnown {
		return nil
	}
	return &l.earlier[i]
}

func (l *jobLog) add(result *Result, tree string) error {
	var began, exit string
	if !result.Began.IsZero() {
		began = result.Began.Format(time.RFC3339)
	}
	if result.Exit >= 0 {
		exit = strconv.Itoa(result.Exit)
	}
	why := result.Reason
	if result.IsFlaky {
		why = flakyPrefix + why
	}
	return l.write(strings.Join([]string{
		strconv.Itoa(result.Number), encodeCell(l.service), encodeCell(result.Input), encodeCell(workerOf(result)), began,
		seconds(result.Took), exit, tree, encodeCell(why), string(result.Verdict),
	}, "\t"))
}

func (l *jobLog) write(line string) error {
	err := l.lines.Append([]byte(line + "\n"))
	if err := cmp.Or(err, l.lines.SyncAfter(flushDelay)); err != nil {
		return fmt.Errorf("--joblog: %w", err)
	}
	return nil
}
