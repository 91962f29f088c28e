package pieces

import (
	"sync"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/internal/content/packing"
)

// buffer has room for a PIECE, and for whatever a PACKED may unpack to.
type buffer [max(swarm.PieceHead+chunk, packing.MaxPlain)]byte

var buffers = sync.Pool{New: func() any { return new(buffer) }}

// newPacker returns a Packer for the connection, or nil if nothing is to be packed.
func (g *uploader) newPacker() *packing.Packer {
	return g.h.codec.Packer(g.conn.Local(), g.conn.Remote())
}

// packedHead returns the beginning of a PACKED, in the memory of b.
func packedHead(b []byte) []byte { return (&swarm.Msg{Kind: swarm.Packed}).Append(b[:0]) }

// parse parses a frame of a source, unpacks it if it is a PACKED, and calls handle. The message is
// only valid during that call.
func (h *Host) parse(frame []byte, handle func(*swarm.Msg) error) error {
	m, err := swarm.Parse(frame)
	if err == nil && m.Kind == swarm.Packed {
		buf := buffers.Get().(*buffer)
		defer buffers.Put(buf)
		frame, err = h.codec.Unpack(buf[:], m.Data)
		if err == nil {
			m, err = swarm.Parse(frame)
		}
	}
	if err != nil {
		return err
	}
	return handle(&m)
}
