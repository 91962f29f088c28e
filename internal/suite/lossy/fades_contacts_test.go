package lossy

import (
	"bytes"
	"net"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/memnet"
)

// contacts records when the network has delivered TCP data for each two stations. Beacons do not count. The
// mutex of the network guards it until all nodes are closed.
type contacts struct {
	mesh       *mesh
	relayed    map[net.Conn]bool // the connections between a relay and a or b that carry data for the other one
	deliveries map[lane][]time.Duration
}

// A lane is what a station sends to a peer, or receives from it. On a relayed path, it covers only the hop
// between the station and the relay.
type lane struct {
	station, peer *station
	direction     direction
}

func watchContacts(m *mesh) *contacts {
	c := &contacts{mesh: m, relayed: map[net.Conn]bool{}, deliveries: map[lane][]time.Duration{}}
	m.net.Watch(c.record)
	return c
}

func (c *contacts) record(d memnet.Delivery) {
	if len(d.Data) == 0 {
		return
	}
	from, to := c.stationOf(d.From), c.stationOf(d.To)
	if isRelayPreamble(d.Data, from) {
		c.relayed[d.Conn] = true
	}
	lanes := []lane{{from, to, outgoing}, {to, from, incoming}}
	for _, l := range lanes {
		if c.relayed[d.Conn] {
			l.peer = c.mesh.stations[0]
			if l.peer == l.station {
				l.peer = c.mesh.stations[1]
			}
		}
		if !c.relayed[d.Conn] || !l.station.cfg.Relay {
			c.deliveries[l] = append(c.deliveries[l], c.mesh.age())
		}
	}
}

func (c *contacts) stationOf(h *memnet.Host) *station {
	return c.mesh.stations[slices.IndexFunc(c.mesh.stations, func(s *station) bool { return s.host == h })]
}

// isRelayPreamble reports whether data has a preamble of the kind "relay" or "relayed": see docs/protocols/paths.md.
// It can share a segment with a greeting and a status.
func isRelayPreamble(data []byte, from *station) bool {
	id := from.node.ID()
	start := data[:min(len(data), 128)]
	at := bytes.Index(start, id[:])
	return at >= 2 && start[at-2] == 0xFE && (start[at-1] == 4 || start[at-1] == 5)
}

// longestSilence returns the longest time between from and until in which the network has delivered nothing
// in one direction between x and y.
func (c *contacts) longestSilence(x, y *station, from, until time.Duration) (longest time.Duration) {
	for _, l := range []lane{{x, y, outgoing}, {x, y, incoming}, {y, x, outgoing}, {y, x, incoming}} {
		last := from
		for _, at := range c.deliveries[l] {
			if from < at && at < until {
				longest = max(longest, at-last)
				last = at
			}
		}
		longest = max(longest, until-last)
	}
	return longest
}
