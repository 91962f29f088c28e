package engine

import (
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Two extensions reduce the size of updates. A client that sends X-ZSTD may receive compressed
// chunks. The drivers compress and decompress them, and offsets and credit count uncompressed
// bytes. A client that sends X-DELTA downloads a changed file in pieces even if it is not large,
// because it can copy most pieces from its old version. Such an announcement has the header
// "delta". It is optional: if anything goes wrong, the client replies with X-WHOLE, and the server
// sends the file itself.

// minDeltaSize is the minimum size, in bytes, at which a delta update is worth the extra connections.
const minDeltaSize = 128 << 10

// inPieces reports whether a subscriber downloads a file in pieces. mayDelta means that it probably
// has another version, and is not still downloading one.
func (s *Server) inPieces(sub *sub, e *Entry, mayDelta bool) bool {
	if !sub.pieces || s.cfg.Pieces == 0 {
		return false
	}
	isDelta := sub.delta && mayDelta && e.Size >= minDeltaSize
	return e.Size >= s.cfg.PiecesFrom || isDelta
}

// sendWhole handles X-WHOLE: it sends a file that was announced with "delta".
func (s *Server) sendWhole(now mono.Time, c *client, m *wire.Msg, fx *Effects) {
	value, _ := m.Options.Get(optionWhole)
	var sha256 SHA256
	decode(sha256[:], value)
	f := s.tree.byPath[m.Path]
	if f == nil || sha256.IsZero() || c.inPieces[m.Path] != sha256 || f.entry.SHA256 != sha256 {
		return // the next version follows
	}
	delete(c.inPieces, m.Path)
	// Retries are sent before new announcements, so there is at most one for each file.
	c.addRetry(retry{at: now, path: m.Path, rev: f.rev})
	s.sendMore(now, c, fx)
}

// askWhole asks the server to send a file that it has announced with "delta".
func (c *Client) askWhole(a *incomingFile, fx *Effects) {
	if c.isOpen(a.link) {
		m := wire.Msg{Kind: wire.ICANHAZ, Path: a.path}
		m.Options.Add(optionWhole, a.entry.SHA256.String())
		fx.Sends = append(fx.Sends, Send{Link: a.link, Msg: m})
	}
}

// chunkOf returns the fields of a CHEEZBURGER that has the loaded bytes.
func chunkOf(c *client, in *Loaded) wire.Msg {
	m := wire.Msg{Offset: uint64(c.cur.at), Chunk: in.Data}
	if c.zstd && len(in.Packed) > 0 {
		m.Chunk = in.Packed
		m.Headers.Add(headerZstd, strconv.Itoa(len(in.Data)))
	}
	return m
}

// Unpack replaces the compressed chunk of a message with the result of unpack, and removes the
// "zstd" header. It leaves other messages unchanged. unpack receives the size stated in the header,
// or 0 if that is not a number. With ClientConfig.Zstd, the driver must call Unpack for every
// message.
func Unpack(m *wire.Msg, unpack func(packed []byte, size int) ([]byte, error)) error {
	value, isPacked := m.Headers.Get(headerZstd)
	if !isPacked {
		return nil
	}
	size, err := strconv.Atoi(short(value))
	if err != nil {
		size = 0
	}
	chunk, err := unpack(m.Chunk, size)
	if err != nil {
		return err
	}
	var others wire.Hash
	for name, value := range m.Headers.All() {
		if string(name) != headerZstd {
			others.Add(string(name), string(value))
		}
	}
	m.Chunk = chunk
	m.Headers = others
	return nil
}
