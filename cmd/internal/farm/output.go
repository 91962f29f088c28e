package farm

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

const (
	// maxInMemory is how much of a job's output is buffered before it spills to a temporary file.
	maxInMemory = 64 << 10
	// maxOutput limits the output of a job.
	maxOutput int64 = 4 << 30
)

// A Stream is the standard output or standard error of a job.
type Stream byte

// The streams of a job.
const (
	Stdout Stream = stdoutMark
	Stderr Stream = stderrMark
)

// Output holds both streams of a job, interleaved in order of arrival. The zero value is empty.
//
// Each chunk is stored as one byte for its stream, four bytes for its length, and its text.
type Output struct {
	spill     *tree.ScratchFile // the older chunks; nil until the buffer first overflows
	spilled   int64             // valid bytes in spill; a failed write may leave more
	buffer    []byte
	textBytes int64 // total size without headers
}

// headerSize is the size of a chunk's stream and length.
const headerSize = 5

// Add appends a copy of text. It fails if the output exceeds 4 GiB or cannot be written to disk.
func (o *Output) Add(s Stream, text []byte) (err error) {
	if len(text) == 0 {
		return nil
	}
	o.textBytes += int64(len(text))
	if o.textBytes > maxOutput {
		return fmt.Errorf("the output exceeds %d GiB", maxOutput>>30)
	}
	o.buffer = append(o.buffer, byte(s))
	o.buffer = binary.BigEndian.AppendUint32(o.buffer, uint32(len(text)))
	o.buffer = append(o.buffer, text...)
	if len(o.buffer) <= maxInMemory {
		return nil
	}
	if o.spill == nil {
		o.spill, err = tree.NewScratchFile()
		if err != nil {
			return err
		}
	}
	if _, err := o.spill.Write(o.buffer); err != nil {
		return err
	}
	o.spilled += int64(len(o.buffer))
	o.buffer = o.buffer[:0]
	return nil
}

// Each calls visit for each chunk, in order. Chunks are never empty, and are valid only during the
// call.
func (o *Output) Each(visit func(s Stream, text []byte) error) error {
	var r io.Reader = bytes.NewReader(o.buffer)
	if o.spill != nil {
		r = bufio.NewReader(io.MultiReader(io.NewSectionReader(o.spill, 0, o.spilled), r))
	}
	var head [headerSize]byte
	var text bytes.Buffer
	for left := o.spilled + int64(len(o.buffer)); left > 0; left -= int64(headerSize + text.Len()) {
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return err
		}
		text.Reset()
		if _, err := io.CopyN(&text, r, int64(binary.BigEndian.Uint32(head[1:]))); err != nil {
			return err
		}
		if err := visit(Stream(head[0]), text.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// Excerpt returns one stream. If that is longer than limit bytes, a note replaces its middle. The
// hidden values are redacted first, so that a cut cannot expose part of one.
func (o *Output) Excerpt(want Stream, limit int, hidden ...[]byte) ([]byte, error) {
	half := limit / 2
	var first, last []byte
	var rest int64 // bytes after first
	ends := secrets.Redactor(hidden).Writer(execute.WriterFunc(func(text []byte) error {
		fits := min(len(text), half-len(first))
		first = append(first, text[:fits]...)
		rest += int64(len(text) - fits)
		last = append(last, text[fits:]...)
		if len(last) > limit {
			last = append(last[:0], last[len(last)-half:]...)
		}
		return nil
	}))
	err := o.Each(func(s Stream, text []byte) (err error) {
		if s == want {
			_, err = ends.Write(text)
		}
		return err
	})
	err = cmp.Or(err, ends.Flush())
	if rest <= int64(half) {
		return append(first, last...), err
	}
	// The cuts may have split characters.
	return fmt.Appendf(nil, "%s\n[%d bytes are left out]\n%s",
		bytes.ToValidUTF8(first, nil), rest-int64(half), bytes.ToValidUTF8(last[len(last)-half:], nil)), err
}

// Close frees the output.
func (o *Output) Close() {
	if o.spill != nil {
		_ = o.spill.Close() // Its content is no longer needed.
	}
	*o = Output{}
}
