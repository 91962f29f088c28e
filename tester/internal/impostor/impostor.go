// Package impostor is part of tester: it implements fake peers that are not real nodes. One records
// what nodes send to an unknown peer, and another ties up their connections.
package impostor

import (
	"context"
	"crypto/rand"
	"log/slog"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/zre"
)

// Where specifies the interfaces and the beacon port of an impostor.
type Where struct {
	Interface string `json:"interface,omitempty"` // as in zyre.Config
	Port      int    `json:"port,omitempty"`      // UDP port of beacons
}

// beaconInterval is the time between an impostor's beacons.
const beaconInterval = 200 * time.Millisecond

// beaconer sends beacons for an impostor, and passes on those of others.
type beaconer struct {
	*beacon.Beacon
	id    zre.ID
	heard func(b zre.Beacon, from netip.Addr) // nil if nothing listens
}

func (w Where) radio(heard func(zre.Beacon, netip.Addr)) (*beaconer, error) {
	r := &beaconer{heard: heard}
	_, _ = rand.Read(r.id[:]) // it never fails
	r.id[0] |= 1              // the first octet must not be zero
	var err error
	r.Beacon, err = beacon.Open(beacon.Config{Port: w.Port, Interface: w.Interface, Logger: slog.New(slog.DiscardHandler)}, r)
	return r, err
}

// Heard implements beacon.Handler.
func (r *beaconer) Heard(p beacon.Packet) {
	b, err := zre.ParseBeacon(p.Data)
	if err == nil && b.ID != r.id && r.heard != nil {
		r.heard(b, p.From.Addr())
	}
}

// Changed implements beacon.Handler.
func (r *beaconer) Changed([]beacon.Path, []netip.Prefix) {}

// announce sends beacons with the port of the impostor until ctx ends.
func (r *beaconer) announce(ctx context.Context, port uint16) {
	_ = poll.Until(ctx, beaconInterval, func() bool { // only ctx ends it
		r.Send(zre.Beacon{ID: r.id, Port: port}.Append(nil))
		return false
	})
}
