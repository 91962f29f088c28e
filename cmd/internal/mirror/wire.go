package mirror

import (
	"context"
	"encoding/binary"
	"io"
	"iter"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// The requests of a receiver to a sender, in their first byte.
const (
	getPages = 'p' // numbers of pages
	getFiles = 'f' // pairs of an index in the listing and an offset
)

// The first byte of each part of the response.
const (
	plainPart  = 0
	packedPart = 1
)

const (
	// maxWants limits the pages or files in one request.
	maxWants = 4096
	// idleTimeout cancels a request to a sender that makes no progress.
	idleTimeout = time.Minute
)

// The codes of failed calls.
const (
	codeMalformed = 400
	codeDeclined  = 403
	codeNotFound  = 404
	codeRefused   = 409
	codeTooLarge  = 413
	codeLost      = 503 // the round was interrupted
)

// finalCodes are those of a Refusal.
var finalCodes = []int{codeMalformed, codeDeclined, codeRefused, codeTooLarge}

var errMalformed = service.Fail(codeMalformed, "malformed message of a mirror")

func onlyTo(id zyre.ID, key curve.Key) []service.CallOption {
	return []service.CallOption{service.To(id), service.ToKey(key), service.NoWait()}
}

// An itemWriter writes a response: a sequence of items, each as chunks that have their length in front, and an
// empty chunk at the end.
type itemWriter struct {
	ctx    context.Context
	call   *service.Request
	packer *packing.Packer

	part, packed []byte
	err          error
}

// add writes an item, and counts its bytes in sent. It ends early if content fails.
func (w *itemWriter) add(content io.Reader, sent *atomic.Uint64) {
	for n := 1; n > 0 && w.err == nil; sent.Add(uint64(n)) {
		const headSize = 4
		if w.part == nil {
			w.part = append(make([]byte, 0, 2*chunkSize), plainPart)
		}
		at := len(w.part) + headSize
		n, _ = io.ReadFull(content, w.part[at:cap(w.part)]) // The receiver notices that bytes are missing.
		w.part = binary.BigEndian.AppendUint32(w.part, uint32(n))[:at+n]
		if len(w.part) >= chunkSize {
			w.flush()
		}
	}
}

// flush sends what has been written as one part of the response.
func (w *itemWriter) flush() {
	part := w.part
	if len(part) <= 1 || w.err != nil {
		return
	}
	w.part = part[:1]
	packed, ok := w.packer.Pack(append(w.packed[:0], packedPart), part[1:])
	w.packed = packed
	if ok {
		part = packed
	}
	w.err = w.call.Send(w.ctx, part)
}

// An itemReader reads the present item of such a response.
type itemReader struct {
	next  func() ([]byte, error, bool)
	codec *packing.Codec

	room        []byte
	part, chunk []byte // what is left of them
	isOver      bool   // the item has ended
	err         error
}

// Read implements io.Reader. If the call has failed, the error is context.Canceled, so that the
// item does not count as failed.
func (r *itemReader) Read(p []byte) (int, error) {
	for len(r.chunk) == 0 {
		switch {
		case r.err != nil:
			return 0, context.Canceled
		case r.isOver:
			return 0, io.EOF
		case len(r.part) == 0:
			r.part, r.err = r.nextPart()
		case len(r.part) < 4 || uint64(binary.BigEndian.Uint32(r.part)) > uint64(len(r.part)-4):
			r.err = errMalformed
		default:
			end := 4 + int(binary.BigEndian.Uint32(r.part))
			r.chunk = r.part[4:end]
			r.part = r.part[end:]
			r.isOver = len(r.chunk) == 0
		}
	}
	n := copy(p, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}

func (r *itemReader) nextPart() ([]byte, error) {
	part, err, ok := r.next()
	switch {
	case err != nil:
		return nil, err
	case !ok || len(part) == 0:
		return nil, errMalformed
	case part[0] == plainPart:
		return part[1:], nil
	}
	if r.room == nil {
		r.room = make([]byte, packing.MaxPlain)
	}
	return r.codec.Unpack(r.room, part[1:])
}

// readItems calls each for count items of a response, and skips what that leaves of them.
func readItems(response iter.Seq2[[]byte, error], codec *packing.Codec, count int, each func(i int, item io.Reader)) error {
	next, stop := iter.Pull2(response)
	defer stop()
	r := &itemReader{next: next, codec: codec}
	for i := 0; i < count && r.err == nil; i++ {
		r.isOver = false
		each(i, r)
		_, _ = io.Copy(io.Discard, r) // r.err has the cause.
	}
	return r.err
}
