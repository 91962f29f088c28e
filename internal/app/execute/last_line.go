package execute

import (
	"bytes"
	"io"
	"strings"
)

// maxLastLine bounds what is kept of standard error.
const maxLastLine = 1000

// LastLine passes a command's standard error on to W, and keeps its last line that is not empty.
type LastLine struct {
	W io.Writer

	line []byte
	next []byte // has no end yet
}

// Write never fails: a command must not fail because zyre's own log is full.
func (l *LastLine) Write(b []byte) (int, error) {
	_, _ = l.W.Write(b)
	for part := range bytes.Lines(b) {
		room := maxLastLine - len(l.next)
		l.next = append(l.next, part[:min(len(part), room)]...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if !isBlank(l.next) {
			l.line = append(l.line[:0], l.next...)
		}
		l.next = l.next[:0]
	}
	return len(b), nil
}

// String returns the last line, without blanks around it.
func (l *LastLine) String() string {
	if isBlank(l.next) {
		return strings.TrimSpace(string(l.line))
	}
	return strings.TrimSpace(string(l.next))
}

func isBlank(line []byte) bool { return len(bytes.TrimSpace(line)) == 0 }
