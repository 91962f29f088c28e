package tamper

import (
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// Outcome is the result of a run.
type Outcome struct {
	Sessions int           `json:"sessions"` // number of connections
	Bytes    int           `json:"bytes"`    // number of bytes sent over them
	Changes  []Change      `json:"changes"`
	Beacons  int           `json:"beacons"`         // number of beacons delivered to single nodes
	Forged   int           `json:"beacons_changed"` // how many of these were forged
	Refusals []Figure      `json:"refusals"`        // refused connections, by reason
	Exits    []Figure      `json:"exits"`           // EXIT events, by reason
	Enters   int           `json:"enters"`
	Sent     uint64        `json:"sent"`      // number of whispers and shouts
	Received int           `json:"received"`  // how many of these were received
	False    int           `json:"false"`     // messages and names that were forged
	Odd      int           `json:"odd"`       // messages that were repeated, out of order, missing, or before ENTER
	Met      time.Duration `json:"met_ns"`    // time until all nodes had reconnected at the end
	More     Usage         `json:"left_over"` // resources leaked by the end
	Count    int           `json:"violations"`
}

// Change counts the changes of one kind, and their bytes.
type Change struct {
	Kind  string `json:"kind"`
	Times int    `json:"times"`
	Bytes int    `json:"bytes"`
}

// Figure is a named count.
type Figure struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}

// refusals sums up why inboxes refused connections.
func (r *run) refusals() (list []Figure) {
	for _, reason := range []struct {
		name string
		of   func(s *zyre.Stats) uint64
	}{
		{"timed out", func(s *zyre.Stats) uint64 { return s.TimedOut }},
		{"hung up", func(s *zyre.Stats) uint64 { return s.HungUp }},
		{"bad greeting", func(s *zyre.Stats) uint64 { return s.BadGreeting }},
		{"bad mechanism", func(s *zyre.Stats) uint64 { return s.BadMechanism }},
		{"bad command", func(s *zyre.Stats) uint64 { return s.BadCommand }},
		{"bad socket", func(s *zyre.Stats) uint64 { return s.BadSocket }},
		{"bad identity", func(s *zyre.Stats) uint64 { return s.BadIdentity }},
		{"bad key", func(s *zyre.Stats) uint64 { return s.BadKey }},
		{"unauthorized", func(s *zyre.Stats) uint64 { return s.Unauthorized }},
		{"pushed out", func(s *zyre.Stats) uint64 { return s.PushedOut }},
		{"full", func(s *zyre.Stats) uint64 { return s.Full }},
	} {
		f := Figure{Name: reason.name}
		for _, m := range r.members {
			if m.node != nil {
				s := m.node.Stats()
				f.Count += reason.of(&s)
			}
		}
		if f.Count > 0 {
			list = append(list, f)
		}
	}
	return list
}
