package farm

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// longLinePrefix is how many bytes of an overlong line are kept to identify it.
const longLinePrefix = 80

// These errors fail one job.
var (
	errLongLine    = errors.New("the line exceeds 1 MiB and was not sent")
	errNotUTF8     = errors.New("the line is not valid UTF-8 and was not sent: save the job list as UTF-8")
	errJoinedLines = errors.New("the line contains a byte-order mark and was not sent: end each list with a newline before joining them")
)

// readJobs calls add for each line of a job list, until it returns false. It stops with an error at
// a line that is not text, because then not even the line endings can be trusted.
func readJobs(r io.Reader, add func(*Job) bool) error {
	number := 0
	var encodingErr error
	raw := &edgeReader{r: r}
	err := console.EachLine(raw, console.MaxLine, func(line []byte, isWhole bool) bool {
		number++
		job := &Job{Number: number, Input: string(line)}
		switch {
		case bytes.IndexByte(line, 0) >= 0:
			encodingErr = fmt.Errorf("job %d contains a zero byte: save the job list as UTF-8, with one job per line", number)
		case !isWhole:
			job.Input = string(usertext.Truncate(line, longLinePrefix)) + "…"
			job.invalid = errLongLine
		case raw.isMisdecoded(line):
			encodingErr = fmt.Errorf("the job list begins in UTF-16, but job %d has another encoding: save the whole list as UTF-8", number)
		case !utf8.Valid(line):
			job.invalid = errNotUTF8
		case bytes.ContainsRune(line, '\ufeff'):
			job.invalid = errJoinedLines
		}
		return encodingErr == nil && add(job)
	})
	return cmp.Or(err, encodingErr)
}

// An edgeReader records the first and the most recent byte of a stream.
type edgeReader struct {
	r           io.Reader
	first, last byte
	hasBegun    bool
	hasEnded    bool
}

func (e *edgeReader) Read(b []byte) (int, error) {
	n, err := e.r.Read(b)
	if n == 0 {
		e.hasEnded = err != nil
		return 0, err
	}
	if !e.hasBegun {
		e.hasBegun = true
		e.first = b[0]
	}
	e.last = b[n-1]
	return n, err
}

// isMisdecoded reports whether a line was decoded as UTF-16, although it was appended in another
// encoding. Appended UTF-8 often decodes without errors, but its final newline is not recognized.
func (e *edgeReader) isMisdecoded(line []byte) bool {
	if isUTF16 := e.first >= 0xfe; !isUTF16 {
		return false
	}
	last, _ := utf8.DecodeLastRune(line)
	containsNewline := last>>8 == '\n' || last&0xff == '\n'
	lostNewline := e.hasEnded && e.last == '\n' && containsNewline
	return lostNewline || bytes.ContainsAny(line, "\ufffd\ufffe")
}
