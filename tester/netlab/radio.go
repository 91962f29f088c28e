package netlab

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/internal/air"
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
// Its hosts use the congestion control CUBIC. Cuts and losses of the lab do not affect it.
func (l *Lab) Radio(quality Radio) (*Bridge, error) {
	if quality.Rate <= 0 {
		return nil, fmt.Errorf("netlab: a rate of %d bit/s: want more than 0", quality.Rate)
	}
	r := &relay{
		medium: air.New(air.Quality(quality), rand.Uint64()),
		sent:   make(chan struct{}, 1),
		closed: make(chan struct{}),
	}
	r.work.Go(r.run)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.relays = append(l.relays, r)
	return &Bridge{lab: l, relay: r}, nil
}

// Airborne returns the bytes that all radio networks have carried, with headers and lost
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

	mu     sync.Mutex
	medium *air.Medium // guarded by mu
	taps   []*os.File  // guarded by mu
}

// plug gives a host an interface on the medium, and runs the commands that bring it up.
func (r *relay) plug(ctx context.Context, h *Host, iface string, addr netip.Prefix, up []string) error {
	tap, err := openTap(h.ns, iface)
	if err != nil {
		return fmt.Errorf("netlab: making the TAP device %s: %w", iface, err)
	}
	r.mu.Lock()
	r.taps = append(r.taps, tap)
	station := r.medium.Add(func(frame []byte) {
		_, _ = tap.Write(frame) // an interface that is down loses the frame
	})
	r.mu.Unlock()
	r.work.Go(func() { r.read(tap, station) })
	// Results must not depend on the default of this computer.
	up = append(up, fmt.Sprintf("route replace %s dev %s congctl cubic", addr.Masked(), iface))
	if _, err := os.Stat("/proc/net/if_inet6"); err == nil && !h.ipv4Only {
		up = append(up, "route add fe80::/64 dev "+iface+" metric 1 congctl cubic")
	}
	return ip(ctx, h.ns, up...)
}

// read passes the frames of a host to the medium, until its device is closed.
func (r *relay) read(tap *os.File, station int) {
	buf := make([]byte, maxFrame)
	for {
		n, err := tap.Read(buf)
		if err != nil {
			return
		}
		r.mu.Lock()
		r.medium.Send(time.Now(), station, bytes.Clone(buf[:n]))
		r.mu.Unlock()
		select {
		case r.sent <- struct{}{}:
		default:
		}
	}
}

// run delivers frames at their time.
func (r *relay) run() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		r.mu.Lock()
		next, busy := r.medium.Advance(time.Now())
		r.mu.Unlock()
		sent := r.sent
		if busy {
			sent = nil // a new frame cannot arrive before the next one
			timer.Reset(time.Until(next))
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
