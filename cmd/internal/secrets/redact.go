package secrets

import (
	"bytes"
	"io"
	"strings"
)

const (
	// minLength is the length of the shortest value that is redacted. Redacting the value of CI=1
	// would garble every number, and give that value away.
	minLength   = 4
	placeholder = "***"
)

// A Redactor holds the strings to redact. The zero value redacts nothing.
type Redactor [][]byte

// RedactEnv returns the values of NAME=VALUE pairs. Each line of a value is redacted separately, because
// a message may quote only one line.
func RedactEnv(variables []string) (v Redactor) {
	for _, variable := range variables {
		_, value, _ := strings.Cut(variable, "=")
		for line := range strings.Lines(value) {
			if line = strings.TrimSpace(line); len(line) >= minLength {
				v = append(v, []byte(line))
			}
		}
	}
	return v
}

// String returns s without the values.
func (v Redactor) String(s string) string {
	if len(v) == 0 {
		return s
	}
	var b strings.Builder
	w := v.Writer(&b)
	_, _ = io.WriteString(w, s) // A strings.Builder never fails.
	_ = w.Flush()
	return b.String()
}

// A RedactingWriter redacts a stream, even where a value spans several writes.
type RedactingWriter struct {
	to       io.Writer
	values   Redactor
	holdBack int // the most bytes that may be the beginning of a value

	pending   []byte
	isHidden  []bool // for each pending byte
	wasHidden bool   // for the byte before them
}

// Writer returns a Writer that must be flushed at the end of the stream.
func (v Redactor) Writer(to io.Writer) *RedactingWriter {
	w := &RedactingWriter{to: to, values: v}
	for _, value := range v {
		w.holdBack = max(w.holdBack, len(value)-1)
	}
	return w
}

// Write implements io.Writer.
func (w *RedactingWriter) Write(b []byte) (int, error) {
	if len(w.values) == 0 {
		return w.to.Write(b)
	}
	w.pending = append(w.pending, b...)
	if len(w.pending) < 2*w.holdBack { // Otherwise, small writes would search the same bytes many times.
		return len(b), nil
	}
	return len(b), w.emit(len(w.pending) - w.holdBack)
}

// Flush writes the bytes that were held back.
func (w *RedactingWriter) Flush() error { return w.emit(len(w.pending)) }

// emit writes the first n pending bytes, with one placeholder for each run of hidden ones.
func (w *RedactingWriter) emit(n int) error {
	if n == 0 {
		return nil
	}
	w.isHidden = append(w.isHidden, make([]bool, len(w.pending)-len(w.isHidden))...)
	for _, value := range w.values {
		w.hide(value)
	}
	out := make([]byte, 0, n)
	for i, isHidden := range w.isHidden[:n] {
		if !isHidden {
			out = append(out, w.pending[i])
		} else if !w.wasHidden {
			out = append(out, placeholder...)
		}
		w.wasHidden = isHidden
	}
	w.pending = w.pending[n:]
	w.isHidden = w.isHidden[n:]
	_, err := w.to.Write(out)
	return err
}

// hide marks the occurrences of a value. Replacing them would break up other values that overlap.
func (w *RedactingWriter) hide(value []byte) {
	for at := 0; ; at += len(value) {
		skipped := bytes.Index(w.pending[at:], value)
		if skipped < 0 {
			return
		}
		at += skipped
		for i := range value {
			w.isHidden[at+i] = true
		}
	}
}
