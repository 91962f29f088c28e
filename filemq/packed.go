package filemq

import (
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/content/packing"
)

// pack compresses loaded data. It returns nil if the data should be sent uncompressed.
func (ln *serverConn) pack(l *engine.Load, data []byte) []byte {
	if !l.Pack {
		return nil
	}
	if l.Offset == 0 {
		ln.packer.NextFile()
	}
	packed, ok := ln.packer.Pack(ln.packed[:0], data)
	ln.packed = packed
	if !ok {
		return nil
	}
	return packed
}

// unpackBuffer holds a connection's decompressed chunks until the inboxes have stored them.
type unpackBuffer [packing.MaxPlain]byte

var unpackBuffers = sync.Pool{New: func() any { return new(unpackBuffer) }}

// unpackAndDeliver delivers the messages of one read. If their chunks exceed one unpackBuffer, it
// delivers them in several steps, so that a small read cannot expand into a large allocation.
func (ln *clientConn) unpackAndDeliver(msgs []wire.Msg) error {
	var room *unpackBuffer
	var used, delivered, next int
	unpack := func(packed []byte, size int) ([]byte, error) {
		if size < 1 || size > len(room) {
			return nil, fmt.Errorf("%w: %d bytes, expected 1 to %d", packing.ErrDamaged, size, len(room))
		}
		if room == nil {
			room = unpackBuffers.Get().(*unpackBuffer)
		}
		if used+size > len(room) {
			ln.deliver(&engine.Read{Link: ln.link, Msgs: msgs[delivered:next]})
			delivered = next
			used = 0
		}
		plain, err := ln.c.codec.Unpack(room[used:used+size], packed)
		if err == nil && len(plain) != size {
			err = fmt.Errorf("%w: %d bytes, expected %d", packing.ErrDamaged, len(plain), size)
		}
		used += size
		return plain, err
	}
	var err error
	for ; next < len(msgs); next++ {
		if msgs[next].Kind == wire.HUGZ && next > delivered {
			// The answer confirms the files before it, so the inbox must have accepted them by then.
			ln.deliver(&engine.Read{Link: ln.link, Msgs: msgs[delivered:next]})
			delivered = next
		}
		if err = engine.Unpack(&msgs[next], unpack); err != nil {
			break
		}
	}
	if next > delivered {
		ln.deliver(&engine.Read{Link: ln.link, Msgs: msgs[delivered:next]})
	}
	if room != nil {
		unpackBuffers.Put(room)
	}
	return err
}
