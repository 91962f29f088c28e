package farm

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	// maxPrefixInput limits the characters of a job's input in front of each of its lines.
	maxPrefixInput = 40
	// maxLiveBatch limits what is printed at once. Prefixes can make short lines much larger.
	maxLiveBatch = 64 << 10
)

// liveLine is the JSON form of a line that --live prints.
type liveLine struct {
	Type   string `json:"type"`
	Job    int    `json:"job,omitempty"`
	Phase  string `json:"phase,omitempty"`
	Peer   string `json:"peer"`
	Name   string `json:"name,omitempty"`
	Stream string `json:"stream"`
	Text   string `json:"text"`
	Body64 []byte `json:"body64,omitempty"`
}

// Output implements Observer.
func (r *runReport) Output(lines *Lines) error {
	r.bar.clear()
	prefix := prefixOf(lines)
	value := r.out.Value(false)
	var text []byte
	for line := range bytes.Lines(lines.Text) {
		line = bytes.TrimSuffix(line, []byte("\n"))
		if lines.Job == nil { // As in the message about a failed hook.
			line = []byte(r.cfg.Secrets.String(string(line)))
		}
		if r.out.JSON {
			r.out.Object(liveLineOf(lines, line))
			continue
		}
		if len(text) > maxLiveBatch {
			_ = value.Add(text) // Flush reports the error.
			text = text[:0]
		}
		text = fmt.Appendf(text, "%s%s\n", prefix, line)
	}
	_ = value.Add(text)
	return r.out.Flush()
}

// prefixOf returns a label such as "[3 tests/test_db.py] ". Inputs are often paths, which differ at the end.
func prefixOf(lines *Lines) string {
	if lines.Job == nil {
		return fmt.Sprintf("[%s on %s] ", lines.Phase, console.NameWithID(lines.Worker.Name, lines.Worker.ID))
	}
	input := []rune(lines.Job.Input[max(len(lines.Job.Input)-utf8.UTFMax*(maxPrefixInput+1), 0):])
	if len(input) > maxPrefixInput {
		input = append([]rune("…"), input[len(input)-maxPrefixInput:]...)
	}
	return fmt.Sprintf("[%d %s] ", lines.Job.Number, console.Escape(string(input)))
}

func liveLineOf(lines *Lines, line []byte) liveLine {
	l := liveLine{Type: "OUTPUT", Phase: string(lines.Phase), Peer: lines.Worker.ID.String(), Name: lines.Worker.Name, Stream: "stdout"}
	if lines.Job != nil {
		l.Job = lines.Job.Number
	}
	if lines.Stream == Stderr {
		l.Stream = "stderr"
	}
	l.Text, l.Body64 = textOrBytes(line)
	return l
}
