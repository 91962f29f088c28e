package memnet

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// Listeners get free ports from one range, and dialed connections from the next.
const (
	portRange       = 16384
	firstListenPort = 32768
	firstDialPort   = firstListenPort + portRange
)

// A Process owns sockets. It is a link.Network.
type Process struct {
	host      *Host
	ended     bool
	paused    bool
	resumed   sync.Cond
	listeners map[uint16]*listener
	packets   []*packetConn
}

// Boot powers the host on, and returns its new process. The previous process must have exited.
func (h *Host) Boot() *Process {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	h.off = false
	h.process = &Process{host: h, listeners: map[uint16]*listener{}}
	h.process.resumed.L = &h.net.mu
	return h.process
}

// SetPaused stops or continues the process, like SIGSTOP and SIGCONT. Its host still accepts connections and
// data, but its goroutines block when they use a socket or call AwaitResume.
func (p *Process) SetPaused(paused bool) {
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	p.paused = paused
	p.resumed.Broadcast()
}

// AwaitResume blocks while the process is paused.
func (p *Process) AwaitResume() {
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	p.awaitResume()
}

func (p *Process) awaitResume() {
	for p.paused && !p.ended {
		p.resumed.Wait()
	}
}

// Host returns the host that runs the process.
func (p *Process) Host() *Host { return p.host }

// Exit closes all sockets, as the kernel does when a process ends: connections with unread data are reset.
// It calls stop at the same instant: the program can neither send after stop, nor see an error before it.
func (p *Process) Exit(stop func()) {
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	stop()
	p.exit()
}

// PowerOff is like Exit, but the host forgets its connections and is silent until Boot.
func (p *Process) PowerOff(stop func()) {
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	stop()
	p.host.off = true
	for _, c := range slices.Clone(p.host.conns) {
		c.fail(syscall.ENETDOWN)
	}
	p.exit()
}

func (p *Process) exit() {
	p.ended = true
	p.resumed.Broadcast()
	for _, c := range slices.Clone(p.host.conns) {
		if c.process == p {
			c.close()
		}
	}
	for _, l := range p.listeners {
		l.close()
	}
	for _, c := range slices.Clone(p.packets) {
		c.close()
	}
}

// Addrs returns the addresses of the host.
func (p *Process) Addrs() []netip.Prefix {
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	own := []netip.Prefix{netip.PrefixFrom(p.host.addr, 16)}
	if p.host.linkLocal.IsValid() {
		own = append(own, netip.PrefixFrom(p.host.linkLocal, 64))
	}
	return own
}

// resolve returns the host and the port of an address. Loopback means the process's own host.
func (p *Process) resolve(address string) (*Host, uint16, error) {
	if p.ended {
		return nil, 0, syscall.ENETDOWN
	}
	name, portText, err := net.SplitHostPort(address)
	if err != nil {
		return nil, 0, err
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return nil, 0, &net.AddrError{Err: "invalid port", Addr: address}
	}
	addr, _ := netip.ParseAddr(name) // zero for a name
	if name == "" || name == "localhost" || addr.IsLoopback() || addr.IsUnspecified() {
		return p.host, uint16(port), nil
	}
	for _, h := range p.host.net.hosts {
		if h.has(addr) || slices.Contains(h.formerAddrs, addr) || strings.EqualFold(h.name, name) {
			return h, uint16(port), nil
		}
	}
	if !addr.IsValid() {
		return nil, 0, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}
	return nil, 0, syscall.EHOSTUNREACH
}

// bind returns the address for a new socket.
func (p *Process) bind(address string) (netip.AddrPort, error) {
	h, port, err := p.resolve(address)
	if err != nil {
		return netip.AddrPort{}, err
	}
	if h != p.host {
		return netip.AddrPort{}, syscall.EADDRNOTAVAIL
	}
	if port == 0 {
		port = p.freePort()
	}
	return netip.AddrPortFrom(h.addr, port), nil
}

// freePort returns the next port without a listener, if there is one.
func (p *Process) freePort() (port uint16) {
	for range portRange {
		p.host.lastPort++
		port = firstListenPort + p.host.lastPort%portRange
		if p.listeners[port] == nil {
			break
		}
	}
	return port
}
