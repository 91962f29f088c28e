package lossy

import (
	"bytes"
	"net"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// contacts records when the network has delivered TCP data for each two stations. Beacons do not count, and
// neither does a handshake before READY, because it does not show who is there. The mutex of the network guards
// it until all nodes are closed.
type contacts struct {
	mesh       *mesh
	ready      map[net.Conn]bool // the connections that have delivered a READY command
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
	c := &contacts{mesh: m, ready: map[net.Conn]bool{}, relayed: map[net.Conn]bool{}, deliveries: map[lane][]time.Duration{}}
	m.net.Watch(c.record)
	return c
}

func (c *contacts) record(d memnet.Delivery) {
	from, to := c.stationOf(d.From), c.stationOf(d.To)
	if !c.ready[d.Conn] {
		c.relayed[d.Conn] = c.relayed[d.Conn] || hasRelayPreamble(d.Data, from)
		c.ready[d.Conn] = bytes.Contains(d.Data, []byte("\x05READY"))
	}
	if !c.ready[d.Conn] || len(d.Data) == 0 {
		return
	}
	a, b := c.mesh.stations[0], c.mesh.stations[1]
	for _, l := range []lane{{from, to, outgoing}, {to, from, incoming}} {
		switch {
		case !c.relayed[d.Conn]:
		case l.station == a:
			l.peer = b
		case l.station == b:
			l.peer = a
		default:
			continue
		}
		c.deliveries[l] = append(c.deliveries[l], c.mesh.age())
	}
}

func (c *contacts) stationOf(h *memnet.Host) *station {
	return c.mesh.stations[slices.IndexFunc(c.mesh.stations, func(s *station) bool { return s.host == h })]
}

// hasRelayPreamble reports whether data contains a preamble of the kind "relay" or "relayed": see
// docs/protocols/paths.md.
func hasRelayPreamble(data []byte, from *station) bool {
	id := from.id.Load()
	hasKind := func(kind byte) bool { return bytes.Contains(data, append([]byte{0xFE, kind}, id[:]...)) }
	return hasKind(4) || hasKind(5)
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
