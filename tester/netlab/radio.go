package netlab

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// maxFrame is more than the size of an Ethernet frame.
const maxFrame = 2048

// Radio describes a medium that its hosts share, like WiFi. One frame is on the air at a
// time, hosts take turns, and each queues 100 ms of data, at least 30 kB.
type Radio struct {
	Rate          int           // bits a second, of all hosts together
	Delay         time.Duration // in one direction
	Loss          float64       // share of lost packets, from 0 to 1
	BroadcastLoss float64       // share of UDP broadcasts and multicasts that each host misses
}

// Radio adds a network whose frames pass through this process, which needs /dev/net/tun.
// Its hosts use the congestion control CUBIC. Cuts and Lose affect it, but not LoseDatagrams.
func (l *Lab) Radio(quality Radio) (*Bridge, error) {
	if quality.Rate <= 0 {
		return nil, fmt.Errorf("netlab: invalid rate of %d bit/s: must be greater than 0", quality.Rate)
	}
	r := &relay{
		medium:  newMedium(quality, rand.Uint64()),
		delayed: newDelayQueue(),
		inlets:  map[string]*inlet{},
		sent:    make(chan struct{}, 1),
		closed:  make(chan struct{}),
		ports:   map[hardwareAddr]string{},
	}
	r.work.Go(r.run)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.relays = append(l.relays, r)
	r.obey(l.faults)
	return &Bridge{lab: l, relay: r}, nil
}

// Airborne returns the number of bytes that all radio networks have carried, including headers and lost
// frames.
func (l *Lab) Airborne() (total int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.relays {
		r.mu.Lock()
		total += r.medium.Carried()
		r.mu.Unlock()
	}
	return total
}

// A relay moves frames between the TAP devices of hosts and a medium.
type relay struct {
	sent   chan struct{} // wakes run when the medium was idle
	closed chan struct{}
	work   sync.WaitGroup

	mu      sync.Mutex
	medium  *medium                 // guarded by mu
	delayed *delayQueue             // guarded by mu
	inlets  map[string]*inlet       // guarded by mu; of the throttled ports
	taps    []*os.File              // guarded by mu
	ports   map[hardwareAddr]string // guarded by mu; the port from which each address has sent
	faults  faults                  // guarded by mu
}

// hardwareAddr is an Ethernet address.
type hardwareAddr [6]byte

// senderOf returns the source address of a frame.
func senderOf(frame []byte) (addr hardwareAddr) {
	copy(addr[:], frame[min(len(addr), len(frame)):])
	return addr
}

// obey makes the relay drop frames as the bridges do.
func (r *relay) obey(f faults) {
	f.cut = maps.Clone(f.cut)
	f.portLoss = maps.Clone(f.portLoss)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.faults = f
}

// plug gives a host an interface on the medium, and runs the commands that bring it up.
func (r *relay) plug(ctx context.Context, h *Host, iface string, addr netip.Prefix, up []string) error {
	tap, err := openTap(h.ns, iface)
	if err != nil {
		return fmt.Errorf("netlab: creating the TAP device %s: %w", iface, err)
	}
	port := h.port(iface)
	r.mu.Lock()
	r.taps = append(r.taps, tap)
	station := r.medium.Add(func(frame []byte) {
		path := portPair{r.ports[senderOf(frame)], port} // the medium runs under mu
		if r.faults.drops(path, frame) {
			return
		}
		write := func() {
			_, _ = tap.Write(frame) // an interface that is down loses the frame
		}
		r.delayed.add(time.Now(), path, func() { r.receive(time.Now(), port, len(frame), write) })
	})
	r.mu.Unlock()
	r.work.Go(func() { r.read(tap, station, port) })
	// Results must not depend on the default of this machine.
	up = append(up, fmt.Sprintf("route replace %s dev %s congctl cubic", addr.Masked(), iface))
	if _, err := os.Stat("/proc/net/if_inet6"); err == nil && !h.ipv4Only {
		up = append(up, "route add fe80::/64 dev "+iface+" metric 1 congctl cubic")
	}
	return ip(ctx, h.ns, up...)
}

// read passes the frames of a host to the medium, until its device is closed.
func (r *relay) read(tap *os.File, station int, port string) {
	buf := make([]byte, maxFrame)
	for {
		n, err := tap.Read(buf)
		if err != nil {
			return
		}
		r.mu.Lock()
		r.ports[senderOf(buf[:n])] = port
		r.medium.Send(time.Now(), station, bytes.Clone(buf[:n]))
		r.mu.Unlock()
		clock.Wake(r.sent)
	}
}

// run delivers frames at their time.
func (r *relay) run() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		r.mu.Lock()
		next, busy := r.medium.Advance(time.Now())
		due, waiting := r.advanceQueues(time.Now())
		r.mu.Unlock()
		sent := r.sent
		if busy {
			sent = nil // a new frame cannot arrive before the next one
			timer.Reset(time.Until(next))
		}
		isDelayedFirst := !busy || due.Before(next)
		if waiting && isDelayedFirst {
			timer.Reset(time.Until(due))
		}
		select {
		case <-sent:
		case <-timer.C:
		case <-r.closed:
			return
		}
	}
}

// close removes the devices and waits for the goroutines.
func (r *relay) close() {
	close(r.closed)
	r.mu.Lock()
	for _, tap := range r.taps {
		_ = tap.Close()
	}
	r.mu.Unlock()
	r.work.Wait()
}
