package engine

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/framing"
)

// The option of RFC 35, and the options and headers of this library.
const (
	optionResync = "RESYNC"
	optionHeld   = "X-HELD"
	optionPieces = "X-PIECES"
	optionCredit = "X-CREDIT" // decimal, bytes
	optionName   = "X-NAME"
	optionZstd   = "X-ZSTD"
	optionDelta  = "X-DELTA"
	optionWhole  = "X-WHOLE"
	optionModes  = "X-MODES"

	optionLimits   = "X-LIMITS"
	optionArchive  = "X-ARCHIVE"
	optionMore     = "X-MORE"
	optionChanging = "X-CHANGING"

	optionResults  = "X-RESULTS"
	optionStored   = "X-STORED"
	optionCause    = "X-CAUSE"
	optionDeclined = "X-DECLINED"

	headerSize   = "size"   // decimal, bytes
	headerTime   = "mtime"  // decimal: see framing.FileTime
	headerSHA1   = "sha1"   // hex
	headerSHA256 = "sha256" // hex
	headerAbort  = "abort"  // the file ends here and is incomplete
	headerPieces = "pieces" // the content comes in pieces from this port, decimal
	headerEarly  = "early"  // in place of the digests, which are not known yet: an id for the pieces, hex
	headerDelta  = "delta"  // with "pieces": the client may ask for the whole file instead
	headerZstd   = "zstd"   // the chunk is compressed, and unpacks to this many bytes, decimal
	headerModes  = "modes"  // Entry.Modes
	headerChmod  = "chmod"  // with "modes": no content follows
	headerResult = "result" // the client reports the file under this number, decimal

	// A CHEEZBURGER with one of these is not about a file.
	headerMore     = "more"     // the server waits for the next part of the client's list
	headerChanging = "changing" // the paths that are held back, separated by line feeds
)

// piecesEarly is the value of X-PIECES from a client that supports early announcements.
// Others send 1.
const piecesEarly = "2"

// headersOf returns the headers for the first CHEEZBURGER of a file.
func headersOf(e *Entry) (h wire.Hash) {
	h.Add(headerSize, strconv.FormatInt(e.Size, 10))
	if !e.ModTime.IsZero() {
		h.Add(headerTime, strconv.FormatInt(framing.FileTime(e.ModTime), 10))
	}
	if !e.SHA1.IsZero() {
		h.Add(headerSHA1, e.SHA1.String())
	}
	if !e.SHA256.IsZero() {
		h.Add(headerSHA256, e.SHA256.String())
	}
	return h
}

// announced returns the file that headers describe. It ignores invalid ones.
func announced(h *wire.Hash) Entry {
	e := Entry{Size: Unknown}
	for name, value := range h.All() {
		switch string(name) {
		case headerSize:
			if n, err := strconv.ParseInt(short(value), 10, 64); err == nil && n >= 0 && n <= MaxSize {
				e.Size = n
			}
		case headerTime:
			if n, err := strconv.ParseInt(short(value), 10, 64); err == nil {
				e.ModTime = framing.ParseFileTime(n)
			}
		case headerSHA1:
			decode(e.SHA1[:], value)
		case headerSHA256:
			decode(e.SHA256[:], value)
		case headerModes:
			if len(value) <= maxModes {
				e.Modes = string(value)
			}
		}
	}
	return e
}

// short returns the first 24 bytes of a value, enough for any number.
func short(value []byte) string { return string(value[:min(len(value), 24)]) }

// decode decodes a digest in hex. If value is invalid, dst stays zero.
func decode(dst, value []byte) {
	if len(value) == 2*len(dst) {
		if _, err := hex.Decode(dst, value); err != nil {
			clear(dst)
		}
	}
}

// heldFile is one record of X-HELD:
//
//	complete:1  sha256:32  bytes:8  path:longstr
//
// X-HELD also has complete files whose names are too long for the cache.
type heldFile struct {
	complete bool
	sha256   SHA256
	bytes    int64
	path     string
}

const heldFileBytes = 1 + 32 + 8 + 4

func (h *heldFile) append(dst []byte) []byte {
	complete := byte(0)
	if h.complete {
		complete = 1
	}
	dst = append(append(dst, complete), h.sha256[:]...)
	dst = binary.BigEndian.AppendUint64(dst, uint64(h.bytes))
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(h.path)))
	return append(dst, h.path...)
}

// parseHeldFile parses one record. ok is false if there is no valid record.
func parseHeldFile(b []byte) (h heldFile, rest []byte, ok bool) {
	if len(b) < heldFileBytes {
		return heldFile{}, nil, false
	}
	h.complete = b[0] == 1
	h.sha256 = SHA256(b[1:33])
	size, n := binary.BigEndian.Uint64(b[33:]), binary.BigEndian.Uint32(b[41:])
	b = b[heldFileBytes:]
	if size > MaxSize || uint64(n) > uint64(len(b)) || n > wire.MaxPath {
		return heldFile{}, nil, false
	}
	h.bytes = int64(size)
	h.path = string(b[:n])
	return h, b[n:], true
}
