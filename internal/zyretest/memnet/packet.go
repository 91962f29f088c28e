package memnet

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

const (
	maxDatagrams = 256 // maximum queued in one socket

	datagramFlow  = -1
	multicastFlow = -2 // the IPv6 copy of a broadcast
)

var subnetBroadcast = net.IPv4(10, 0, 255, 255)

type datagram struct {
	data []byte
	from net.Addr
	port uint16 // the destination port
}

type packetConn struct {
	socket
	queue []*datagram
}

// ListenPacket opens a socket for datagrams. Several sockets may share a port.
func (p *Process) ListenPacket(network, address string) (net.PacketConn, error) {
	if !strings.HasPrefix(network, "udp") {
		return nil, net.UnknownNetworkError(network)
	}
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	addr, err := p.bind(address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	c := new(packetConn)
	c.open(p, addr)
	p.packets = append(p.packets, c)
	return c, nil
}

// WriteTo sends a datagram to one host or to all. It does not count against the rate of a link.
func (c *packetConn) WriteTo(b []byte, addr net.Addr) (int, error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if err := c.check(&c.writers); err != nil {
		return 0, err
	}
	to, ok := addr.(*net.UDPAddr)
	if !ok {
		return 0, syscall.EINVAL
	}
	data := slices.Clone(b)
	from := func(source netip.Addr) *datagram {
		return &datagram{data: data, from: net.UDPAddrFromAddrPort(netip.AddrPortFrom(source, c.addr.Port())), port: uint16(to.Port)}
	}
	overIPv4 := from(c.host.addr)
	broadcast := to.IP.Equal(net.IPv4bcast) || to.IP.Equal(subnetBroadcast)
	for _, h := range c.net.hosts {
		if broadcast || h.addr == to.AddrPort().Addr().Unmap() {
			c.host.sendDatagram(h, datagramFlow, overIPv4)
		}
		if broadcast && c.host.linkLocal.IsValid() && h.linkLocal.IsValid() {
			c.host.sendDatagram(h, multicastFlow, from(c.host.linkLocal))
		}
	}
	return len(b), nil
}

func (h *Host) sendDatagram(to *Host, flow int, d *datagram) {
	if h.reaches(to) && !h.losesDatagram(to, flow) {
		h.net.after(h.delay(to, flow), func() { to.receive(h, d) })
	}
}

// receive passes a datagram to each socket on its port that has room.
func (h *Host) receive(from *Host, d *datagram) {
	if !from.reaches(h) {
		return
	}
	for _, c := range h.process.packets {
		if c.addr.Port() == d.port && len(c.queue) < maxDatagrams {
			c.queue = append(c.queue, d)
			c.readers.Signal()
		}
	}
}

func (c *packetConn) ReadFrom(b []byte) (int, net.Addr, error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	for {
		if err := c.check(&c.readers); err != nil {
			return 0, nil, err
		}
		if len(c.queue) > 0 {
			d := c.queue[0]
			c.queue = slices.Delete(c.queue, 0, 1)
			return copy(b, d.data), d.from, nil
		}
		c.wait(&c.readers)
	}
}

func (c *packetConn) LocalAddr() net.Addr { return net.UDPAddrFromAddrPort(c.addr) }

func (c *packetConn) Close() error {
	c.locked(c.close)
	return nil
}

func (c *packetConn) close() {
	c.closed = true
	c.process.packets = slices.DeleteFunc(c.process.packets, func(other *packetConn) bool { return other == c })
	c.wakeAll()
}
