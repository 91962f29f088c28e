package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// pulseInterval is the longest time between two pulses, unless the engine sleeps for longer.
const pulseInterval = time.Second

// pulses contains the channels that newPulse has returned. Guarded by Node.mu.
type pulses struct {
	ticks []chan struct{}
	last  mono.Time
}

// newPulse implements hooks.Node.NewPulse.
func (n *Node) newPulse() <-chan struct{} {
	tick := make(chan struct{}, 1)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.pulses.ticks = append(n.mu.pulses.ticks, tick)
	return tick
}

// beat sends a pulse, unless the next wake-up is early enough to send it.
func (p *pulses) beat(now, next mono.Time) {
	if next.Sub(p.last) <= pulseInterval {
		return
	}
	p.last = now
	for _, tick := range p.ticks {
		clock.Wake(tick)
	}
}
