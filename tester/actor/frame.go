package actor

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// A House in another process writes a sequence of frames to its standard output:
//
//	frame  = kind length body
//	kind   = %x52 / %x54 / %x41     ; 'R' record, 'T' time, 'A' answer
//	length = 4OCTET                 ; of body, big-endian
//
// The body of a record frame is a record of package history, without the file header. The body of a
// time frame is 8 octets, and guarantees that no later record is older. The body of an answer is a
// JSON object. Requests are read from standard input, one JSON object per line.
const (
	frameRecord = 'R'
	frameTime   = 'T'
	frameAnswer = 'A'

	frameHead = 5
	maxFrame  = 16 << 20 // a view of thousands of peers fits
)

// appendFrame appends a frame.
func appendFrame(dst []byte, kind byte, body []byte) []byte {
	dst = append(dst, kind)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(body)))
	return append(dst, body...)
}

// readFrame reads one frame. The body is valid until the next call, and buf is
// reused for it.
func readFrame(r *bufio.Reader, buf *[]byte) (kind byte, body []byte, err error) {
	var head [frameHead]byte
	if _, err = io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	n := int(binary.BigEndian.Uint32(head[1:]))
	if n > maxFrame {
		return 0, nil, fmt.Errorf("actor: a frame of %d bytes exceeds the limit of %d", n, maxFrame)
	}
	*buf = slices.Grow((*buf)[:0], n)
	body = (*buf)[:n]
	_, err = io.ReadFull(r, body)
	return head[0], body, err
}

// request is a request to a House in another process.
type request struct {
	N    int  `json:"n"` // echoed in the answer
	Ask  Ask  `json:"ask"`
	Stop bool `json:"stop,omitempty"` // cancel request N
}

// answer is the result of request N.
type answer struct {
	N     int             `json:"n"`
	Error string          `json:"error,omitempty"`
	Data  json.RawMessage `json:"data,omitempty"`
}
