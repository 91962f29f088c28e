package farm

import (
	"bytes"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxLiveLine is the length at which a line that has not ended yet is passed on anyway.
const maxLiveLine = 1 << 20

// Lines is output that a running command has just produced.
type Lines struct {
	Job    *Job // nil for a setup or a teardown
	Phase  Hook // empty for a job
	Worker zyre.Peer
	Stream Stream
	Text   []byte // whole lines; the last may lack its newline
}

// A lineSplitter turns the chunks of a command's output into Lines. A nil one ignores them.
type lineSplitter struct {
	source  Lines // without Stream and Text
	report  func(update)
	partial map[Stream][]byte // the line that has begun
}

// newLineSplitter returns nil without Config.Live.
func newLineSplitter(cfg *Config, source Lines, report func(update)) *lineSplitter {
	if !cfg.Live {
		return nil
	}
	return &lineSplitter{source: source, report: report, partial: map[Stream][]byte{}}
}

func (l *lineSplitter) add(s Stream, chunk []byte) {
	if l == nil {
		return
	}
	text := l.partial[s]
	if end := bytes.LastIndexByte(chunk, '\n') + 1; end > 0 {
		l.emit(s, append(text, chunk[:end]...))
		text = nil
		chunk = chunk[end:]
	}
	text = append(text, chunk...)
	if len(text) > maxLiveLine {
		head := usertext.Truncate(text, maxLiveLine)
		l.emit(s, head)
		text = bytes.Clone(text[len(head):])
	}
	l.partial[s] = text
}

// flush passes on the last lines, which have no newline.
func (l *lineSplitter) flush() {
	if l == nil {
		return
	}
	l.emit(Stdout, l.partial[Stdout])
	l.emit(Stderr, l.partial[Stderr])
}

func (l *lineSplitter) emit(s Stream, text []byte) {
	if len(text) == 0 {
		return
	}
	lines := l.source
	lines.Stream = s
	lines.Text = text
	l.report(update{lines: &lines})
}
