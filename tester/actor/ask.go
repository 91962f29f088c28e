package actor

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/tester/internal/impostor"
	"github.com/zyremesh/go-zyre/zyre"
)

// The requests to a Home. Each comment lists the relevant fields of Ask, and then the result.
const (
	Start  = "start"  // Spec; a Place
	Close  = "close"  // Name; nothing. The node shuts down gracefully
	Pause  = "pause"  // Name; nothing. The application stops receiving
	Resume = "resume" // Name; nothing
	Hush   = "hush"   // Name; nothing. The application only answers probes
	View   = "view"   // Name; []zyre.Peer
	Stats  = "stats"  // Name; zyre.Stats
	Reach  = "reach"  // Name, Peer, Within; a time.Duration
	Probe  = "probe"  // Name, Peer, Count, Gap, Within; []time.Duration
	Say    = "say"    // Name, Group, Peer, Count; nothing. Shouts, or whispers without Group
	Write  = "write"  // Name, Gap, Within; an int. Writes to a shared map, and counts
	Read   = "read"   // Name; Content of that map
)

// These requests apply to the process rather than to an actor: see package impostor. Spec provides
// the interface and the port.
const (
	Greetings = "greetings" // Peer, Within; []impostor.Greeting
	Beacons   = "beacons"   // Within; []impostor.Heard
	Waste     = "waste"     // Within; impostor.Wasted
)

// Ask is a request to a Home.
type Ask struct {
	Do     string        `json:"do"`
	Name   string        `json:"name,omitempty"` // name of the actor
	Spec   *Spec         `json:"spec,omitempty"`
	Peer   string        `json:"peer,omitempty"` // an ID
	Group  string        `json:"group,omitempty"`
	Count  int           `json:"count,omitempty"`
	Gap    time.Duration `json:"gap,omitempty"`
	Within time.Duration `json:"within,omitempty"`

	Where impostor.Where `json:"where,omitzero"`
}

// Place is the address of a started node.
type Place struct {
	ID        string   `json:"id"`
	Endpoints []string `json:"endpoints"`
}

// Home runs actors, in this process or another one. It is safe for concurrent use. A request is
// canceled when its context ends.
type Home interface {
	// Do carries out a request and decodes its result into answer, a pointer or nil.
	Do(ctx context.Context, ask Ask, answer any) error
}

// Launch starts an actor and returns the address of its node.
func Launch(ctx context.Context, h Home, s Spec) (Place, error) {
	var p Place
	err := h.Do(ctx, Ask{Do: Start, Spec: &s}, &p)
	return p, err
}

// Dismiss stops an actor gracefully.
func Dismiss(ctx context.Context, h Home, name string) error {
	return h.Do(ctx, Ask{Do: Close, Name: name}, nil)
}

// Peers returns the peers that an actor's node knows.
func Peers(ctx context.Context, h Home, name string) ([]zyre.Peer, error) {
	var peers []zyre.Peer
	err := h.Do(ctx, Ask{Do: View, Name: name}, &peers)
	return peers, err
}
