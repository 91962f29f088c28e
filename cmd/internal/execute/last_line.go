package execute

import (
	"bytes"
	"io"
	"strings"
)

// maxLastLine limits the bytes that are kept of a line.
const maxLastLine = 1000

// LastLine forwards a command's standard error to W, and remembers the last line that is not blank.
type LastLine struct {
	W io.Writer

	line    []byte
	partial []byte // the current line, which has no newline yet
}

// Write never fails, because a command must not fail when zyre's own log cannot be written.
func (l *LastLine) Write(b []byte) (int, error) {
	_, _ = l.W.Write(b)
	for part := range bytes.Lines(b) {
		room := maxLastLine - len(l.partial)
		l.partial = append(l.partial, part[:min(len(part), room)]...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if !isBlank(l.partial) {
			l.line = append(l.line[:0], l.partial...)
		}
		l.partial = l.partial[:0]
	}
	return len(b), nil
}

// String returns the last line, with surrounding white space removed.
func (l *LastLine) String() string {
	if isBlank(l.partial) {
		return strings.TrimSpace(string(l.line))
	}
	return strings.TrimSpace(string(l.partial))
}

func isBlank(line []byte) bool { return len(bytes.TrimSpace(line)) == 0 }
