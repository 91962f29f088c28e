package memnet

import "time"

// minLatency is added to every delay. Without it, two programs that keep answering each other would
// stop virtual time from advancing.
const minLatency = 100 * time.Microsecond

// A Link is the quality of one direction between two hosts.
type Link struct {
	Delay, Jitter time.Duration
	Rate          int // bytes per second; 0 means no limit
	Loss          float64
}

type route struct{ from, to *Host }

// path is the state of one direction between two hosts.
type path struct {
	Link
	cut  bool
	busy time.Time // until then, earlier bytes occupy the link
}

// healthy is every path without a fault. It never changes.
var healthy path

func (h *Host) pathTo(to *Host) *path {
	if p := h.net.paths[route{h, to}]; p != nil {
		return p
	}
	return &healthy
}

// faultyPath returns a path that the caller may change.
func (n *Net) faultyPath(from, to *Host) *path {
	r := route{from, to}
	if n.paths[r] == nil {
		n.paths[r] = new(path)
	}
	return n.paths[r]
}

func (h *Host) reaches(to *Host) bool { return !h.off && !to.off && !h.cutOff(to) }

// cutOff reports whether the network drops every packet from h to another host.
func (h *Host) cutOff(to *Host) bool {
	bothIsolated := h != to && h.isolated && to.isolated
	return bothIsolated || h.pathTo(to).cut
}

// delay returns the latency of a flow's packet that is sent now.
func (h *Host) delay(to *Host, flow int) time.Duration {
	p := h.pathTo(to)
	return minLatency + p.Delay + time.Duration(h.net.draw(h.index, flow)*float64(minLatency+p.Jitter))
}

// loses reports whether the link loses a packet of a flow now.
func (h *Host) loses(to *Host, flow int) bool {
	loss := h.pathTo(to).Loss
	return loss > 0 && h.net.draw(h.index, to.index, flow) < loss
}

// takeTurn reserves a rate-limited path for up to want bytes. It returns their number, and the time until they
// have been sent. A turn is one packet, but lasts between 10 and 250 ms.
func (p *path) takeTurn(want int) (size int, wait time.Duration) {
	const packet = 1460
	size = min(want, max(packet, p.Rate/100), p.Rate/4+1)
	wait = max(0, time.Until(p.busy)) + time.Duration(size)*time.Second/time.Duration(p.Rate)
	p.busy = time.Now().Add(wait)
	return size, wait
}
