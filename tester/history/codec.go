package history

import (
	"errors"
	"fmt"

	"github.com/hashicorp/go-msgpack/v2/codec"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

const (
	format  = formats.TraceMagic
	version = 1

	// maxRecord is the largest encoded record. It distinguishes a damaged file from one
	// that is still being written.
	maxRecord = 1 << 20
)

// The errors of a Decoder, for errors.Is.
var (
	// ErrCut means that the slice ends in the middle of a record. More bytes may complete it.
	ErrCut = errors.New("history: the last record is incomplete")
	// ErrFormat means that the data is not a history, or was written in a newer format.
	ErrFormat = errors.New("history: unsupported or malformed trace")
)

var handle = &codec.MsgpackHandle{WriteExt: true}

type header struct {
	Format  string `codec:"format"`
	Version int    `codec:"version"`
}

// AppendHeader appends the header of a history.
func AppendHeader(dst []byte) []byte {
	var e Encoder
	return e.append(dst, &header{Format: format, Version: version})
}

// Encoder writes records. The zero value is ready to use. It is not safe for concurrent
// use.
type Encoder struct {
	buf []byte
	enc *codec.Encoder
}

// Append appends r to dst.
func (e *Encoder) Append(dst []byte, r *Record) []byte { return e.append(dst, r) }

func (e *Encoder) append(dst []byte, v any) []byte {
	e.buf = e.buf[:0]
	if e.enc == nil {
		e.enc = codec.NewEncoderBytes(&e.buf, handle)
	} else {
		e.enc.ResetBytes(&e.buf)
	}
	if err := e.enc.Encode(v); err != nil {
		panic("history: invariant: a record can be encoded: " + err.Error())
	}
	return append(dst, e.buf...)
}

// Decoder reads records. The zero value is ready to use. It is not safe for concurrent
// use.
type Decoder struct{ dec *codec.Decoder }

// Header reads the header of a history and returns the rest of b. The error matches ErrCut or
// ErrFormat.
func (d *Decoder) Header(b []byte) (rest []byte, err error) {
	var h header
	if rest, err = d.decode(b, &h); err != nil {
		return b, err
	}
	if h.Format != format || h.Version < 1 || h.Version > version {
		return b, fmt.Errorf("%w: format %.20q, version %d: use the release that wrote it", ErrFormat, h.Format, h.Version)
	}
	return rest, nil
}

// Next reads a record from b into r and returns the rest of b. On an error, which matches ErrCut or
// ErrFormat, it returns b unchanged.
func (d *Decoder) Next(b []byte, r *Record) (rest []byte, err error) {
	*r = Record{}
	return d.decode(b, r)
}

func (d *Decoder) decode(b []byte, v any) (rest []byte, err error) {
	size, err := mapSize(b)
	if err != nil {
		return b, err
	}
	if d.dec == nil {
		d.dec = codec.NewDecoderBytes(b[:size], handle)
	} else {
		d.dec.ResetBytes(b[:size])
	}
	if err := d.dec.Decode(v); err != nil {
		return b, fmt.Errorf("%w: %w: run the test again for an intact trace", ErrFormat, err)
	}
	return b[size:], nil
}
