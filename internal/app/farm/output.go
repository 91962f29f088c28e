package farm

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/internal/app/farm/scratch"
)

const (
	// inMemory is how much of a job's output is kept in memory.
	inMemory = 64 << 10
	// maxOutput bounds the output of a job.
	maxOutput int64 = 4 << 30
)

// A Stream is the standard output or standard error of a job.
type Stream byte

// The streams of a job.
const (
	Stdout Stream = stdoutMark
	Stderr Stream = stderrMark
)

// Output is what a job has printed, in the order of its arrival. The zero value is empty.
//
// Each piece is stored as its stream, its length in four bytes, and its text.
type Output struct {
	stored *scratch.File // the older pieces; nil if there are none
	size   int64         // of the whole pieces in stored
	recent []byte
	bytes  int64 // of text
}

// pieceHead is the number of bytes before the text of a piece.
const pieceHead = 5

// Add keeps a piece.
func (o *Output) Add(s Stream, text []byte) (err error) {
	if len(text) == 0 {
		return nil
	}
	if o.bytes += int64(len(text)); o.bytes > maxOutput {
		return fmt.Errorf("it has more than %d GiB", maxOutput>>30)
	}
	o.recent = append(o.recent, byte(s))
	o.recent = binary.BigEndian.AppendUint32(o.recent, uint32(len(text)))
	o.recent = append(o.recent, text...)
	if len(o.recent) <= inMemory {
		return nil
	}
	if o.stored == nil {
		if o.stored, err = scratch.New(); err != nil {
			return err
		}
	}
	if _, err := o.stored.Write(o.recent); err != nil {
		return err
	}
	o.size += int64(len(o.recent))
	o.recent = o.recent[:0]
	return nil
}

// Each calls see for each piece, which is not empty. It must not keep the slice.
func (o *Output) Each(see func(s Stream, text []byte) error) error {
	var r io.Reader = bytes.NewReader(o.recent)
	if o.stored != nil {
		r = bufio.NewReader(io.MultiReader(io.NewSectionReader(o.stored, 0, o.size), r))
	}
	var head [pieceHead]byte
	var text bytes.Buffer
	for left := o.size + int64(len(o.recent)); left > 0; left -= int64(pieceHead + text.Len()) {
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return err
		}
		text.Reset()
		if _, err := io.CopyN(&text, r, int64(binary.BigEndian.Uint32(head[1:]))); err != nil {
			return err
		}
		if err := see(Stream(head[0]), text.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// Excerpt returns one stream. If it has more than limit bytes, a note replaces its middle.
func (o *Output) Excerpt(want Stream, limit int) ([]byte, error) {
	half := limit / 2
	var first, last []byte
	var rest int64 // bytes after first
	err := o.Each(func(s Stream, text []byte) error {
		if s != want {
			return nil
		}
		fits := min(len(text), half-len(first))
		first = append(first, text[:fits]...)
		rest += int64(len(text) - fits)
		last = append(last, text[fits:]...)
		if len(last) > limit {
			last = append(last[:0], last[len(last)-half:]...)
		}
		return nil
	})
	if rest <= int64(half) {
		return append(first, last...), err
	}
	// The cuts may have split characters.
	return fmt.Appendf(nil, "%s\n[%d bytes are left out]\n%s",
		bytes.ToValidUTF8(first, nil), rest-int64(half), bytes.ToValidUTF8(last[len(last)-half:], nil)), err
}

// Close frees the output.
func (o *Output) Close() {
	if o.stored != nil {
		_ = o.stored.Close() // Its content is no longer needed.
	}
	*o = Output{}
}
