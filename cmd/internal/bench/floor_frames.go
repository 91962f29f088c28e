package bench

import (
	"encoding/binary"
	"errors"
	"io"
	"net"

	"github.com/zyremesh/go-zyre/zre"
)

// The minimal ZMTP implementation of "bench floor". Each message has two frames: a WHISPER header
// and a body. The sender encodes each message, and the receiver decodes it and checks the header.
// There are no queues, counters, timeouts or buffer ownership rules.
const (
	floorHead   = 6         // size of the first frame
	floorWrite  = 64 << 10  // size of a batched write
	floorApart  = 16 << 10  // bodies of this size or more are written without copying
	floorRead   = 256 << 10 // size of a read
	flagMore    = 0x01      // ZMTP 3.1, "Framing": another frame follows
	flagLong    = 0x02      // the length has 8 bytes, not 1
	maxShort    = 255       // the longest body with a 1-byte length
	maxFrameHdr = 9
)

var errFloorFrame = errors.New("the received data differs from the sent data")

// appendFrameHeader appends the header of a ZMTP frame with a body of n bytes.
func appendFrameHeader(dst []byte, flags byte, n int) []byte {
	if n <= maxShort {
		return append(dst, flags, byte(n))
	}
	dst = append(dst, flags|flagLong)
	return binary.BigEndian.AppendUint64(dst, uint64(n))
}

// floorWriter batches messages into writes of about floorWrite bytes.
type floorWriter struct {
	w    io.Writer
	buf  []byte
	seq  uint16
	head [floorHead]byte
	body []byte
}

func newFloorWriter(w io.Writer, size int) *floorWriter {
	return &floorWriter{w: w, buf: make([]byte, 0, floorWrite+2*(floorHead+maxFrameHdr)+floorApart), body: make([]byte, size)}
}

// message queues one message, and flushes the batch when it is full. A large body is written
// without copying.
func (f *floorWriter) message() error {
	f.seq++
	f.buf = appendFrameHeader(f.buf, flagMore, floorHead)
	f.buf = append(f.buf, zre.AppendWhisper(f.head[:0], f.seq)...)
	f.buf = appendFrameHeader(f.buf, 0, len(f.body))
	if len(f.body) >= floorApart {
		v := net.Buffers{f.buf, f.body}
		_, err := v.WriteTo(f.w)
		f.buf = f.buf[:0]
		return err
	}
	f.buf = append(f.buf, f.body...)
	if len(f.buf) < floorWrite {
		return nil
	}
	return f.flush()
}

func (f *floorWriter) flush() error {
	if len(f.buf) == 0 {
		return nil
	}
	_, err := f.w.Write(f.buf)
	f.buf = f.buf[:0]
	return err
}

// floorReader reads large chunks and decodes the messages in them.
type floorReader struct {
	r     io.Reader
	buf   []byte
	kept  int    // length of the incomplete message at the start of buf
	bytes uint64 // total size of the bodies decoded so far
}

func newFloorReader(r io.Reader, size int) *floorReader {
	return &floorReader{r: r, buf: make([]byte, max(floorRead, 2*size))}
}

// read reads once and returns how many messages were completed.
func (f *floorReader) read() (messages int, err error) {
	n, err := f.r.Read(f.buf[f.kept:])
	if n == 0 {
		return 0, err
	}
	rest := f.buf[:f.kept+n]
	for {
		flags, head, after, ok := floorFrame(rest)
		if !ok {
			break
		}
		if flags&flagMore == 0 || len(head) != floorHead || head[0] != 0xaa || head[1] != 0xa1 || head[3] != 2 {
			return messages, errFloorFrame
		}
		flags, body, after, ok := floorFrame(after)
		if !ok {
			break
		}
		if flags&flagMore != 0 {
			return messages, errFloorFrame
		}
		f.bytes += uint64(len(body))
		messages++
		rest = after
	}
	f.kept = copy(f.buf, rest)
	return messages, nil
}

// floorFrame splits the first frame off b, if it is complete.
func floorFrame(b []byte) (flags byte, body, rest []byte, ok bool) {
	if len(b) < 2 {
		return 0, nil, nil, false
	}
	flags = b[0]
	start, size := 2, uint64(b[1])
	if flags&flagLong != 0 {
		if len(b) < maxFrameHdr {
			return 0, nil, nil, false
		}
		start = maxFrameHdr
		size = binary.BigEndian.Uint64(b[1:])
	}
	if size > uint64(len(b)-start) {
		return 0, nil, nil, false
	}
	end := start + int(size)
	return flags, b[start:end], b[end:], true
}
