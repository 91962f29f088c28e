package tester

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// digest hashes all inputs and effects of the engines. Two runs with the same hash were
// the same.
type digest struct {
	sum [sha256.Size]byte // hash of everything before buf
	buf []byte
}

func newDigest() *digest { return &digest{buf: make([]byte, sha256.Size, 64<<10)} }

// value returns the hash.
func (d *digest) value() [sha256.Size]byte {
	d.flush()
	return d.sum
}

// flush hashes the buffer, which begins with the previous hash.
func (d *digest) flush() {
	copy(d.buf, d.sum[:])
	d.sum = sha256.Sum256(d.buf)
	d.buf = d.buf[:sha256.Size]
}

func (d *digest) num(v uint64)   { d.buf = binary.AppendUvarint(d.buf, v) }
func (d *digest) id(id zre.ID)   { d.buf = append(d.buf, id[:]...) }
func (d *digest) text(s string)  { d.num(uint64(len(s))); d.buf = append(d.buf, s...) }
func (d *digest) bytes(b []byte) { d.num(uint64(len(b))); d.buf = append(d.buf, b...) }

func (d *digest) flag(on bool) {
	if on {
		d.num(1)
	} else {
		d.num(0)
	}
}

func (d *digest) addr(a netip.AddrPort) {
	ip := a.Addr().As16()
	d.buf = append(d.buf, ip[:]...)
	d.num(uint64(a.Port()))
}

// input hashes one call of a host's engine.
func (d *digest) input(host int, now mono.Time, in node.Input) {
	if len(d.buf) > 32<<10 {
		d.flush()
	}
	d.num(uint64(host))
	d.num(uint64(now))
	switch in := in.(type) {
	case *node.Heard:
		d.num(1)
		d.id(in.Beacon.ID)
		d.num(uint64(in.Beacon.Port))
		d.addr(netip.AddrPortFrom(in.From, 0))
	case *node.Read:
		d.num(2)
		d.num(uint64(in.Link))
		for i := range in.Msgs {
			d.msg(&in.Msgs[i], in.Msgs[i].Seq)
		}
	case *node.Wrote:
		d.num(3)
		d.num(uint64(in.Link))
		d.num(uint64(in.Msgs))
		d.num(uint64(in.Bytes))
	case *node.Tick:
		d.num(4)
	default:
		d.num(5)
		d.text(in.String())
	}
}

func (d *digest) msg(m *zre.Msg, seq uint16) {
	d.num(uint64(m.Kind))
	d.num(uint64(seq))
	d.num(uint64(m.Status))
	d.text(m.Group)
	if m.Node != "" {
		d.text(m.Node)
	}
	if m.Hello != nil {
		d.text(m.Hello.Endpoint)
		d.text(m.Hello.Name)
		for _, g := range m.Hello.Groups {
			d.text(g)
		}
	}
	for _, f := range m.Content {
		d.bytes(f)
	}
}

func (d *digest) effects(fx *node.Effects) {
	for i := range fx.Dials {
		d.text(fx.Dials[i].String())
	}
	for i := range fx.Sends {
		d.num(uint64(fx.Sends[i].Link))
		d.msg(fx.Sends[i].Msg, fx.Sends[i].Seq)
	}
	for i := range fx.Events {
		ev := &fx.Events[i]
		d.num(uint64(ev.Kind))
		d.id(ev.Peer)
		d.text(ev.Name)
		d.text(ev.Group)
		d.text(ev.Reason)
		d.num(uint64(ev.Lost))
	}
	for i := range fx.Closes {
		d.num(uint64(fx.Closes[i].Link))
		d.flag(fx.Closes[i].Flush)
		d.text(fx.Closes[i].Reason)
	}
	for i := range fx.Beacons {
		d.num(uint64(fx.Beacons[i].Port))
	}
	for i := range fx.Notes {
		d.id(fx.Notes[i].Peer)
		d.text(fx.Notes[i].Text)
	}
	d.num(uint64(len(fx.Dials) + len(fx.Sends) + len(fx.Events) + len(fx.Closes)))
}
