package engine

import (
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/wire"
)

// Two additions make updates small. A client that sends X-ZSTD may get chunks that are compressed.
// The drivers compress and unpack, and offsets and credit count the bytes of the file. A client
// that sends X-DELTA gets a changed file in pieces even if it is not large, because it takes most
// of them from its old version.

// deltaFrom is the size, in bytes, from which a changed file is worth the connections for pieces.
const deltaFrom = 128 << 10

// inPieces reports whether a subscriber gets a file in pieces. hasOld says that it probably has
// another version.
func (s *Server) inPieces(sub *sub, e *Entry, hasOld bool) bool {
	if !sub.pieces || s.cfg.Pieces == 0 {
		return false
	}
	return e.Size >= s.cfg.PiecesFrom || sub.delta && hasOld && e.Size >= deltaFrom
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

// Unpack replaces the compressed chunk of a message with what unpack returns, and removes its
// header "zstd". It does nothing to other messages. unpack gets the size that the header claims,
// which is 0 if that is not a number. A driver with ClientConfig.Zstd calls Unpack for each message.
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
