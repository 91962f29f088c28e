package farm

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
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
// a line with a zero byte, because then not even the line endings can be trusted.
func readJobs(r io.Reader, add func(*Job) bool) error {
	number := 0
	var encodingErr error
	err := console.EachLine(r, console.MaxLine, func(line []byte, isWhole bool) bool {
		number++
		job := &Job{Number: number, Input: string(line)}
		switch {
		case bytes.IndexByte(line, 0) >= 0:
			encodingErr = fmt.Errorf("job %d contains a zero byte: save the job list as UTF-8, with one job per line", number)
		case !isWhole:
			job.Input = string(usertext.Truncate(line, longLinePrefix)) + "…"
			job.invalid = errLongLine
		case !utf8.Valid(line):
			job.invalid = errNotUTF8
		case bytes.ContainsAny(line, "\ufeff\ufffe"): // The second is a mark in the other byte order.
			job.invalid = errJoinedLines
		}
		return encodingErr == nil && add(job)
	})
	return cmp.Or(err, encodingErr)
}
