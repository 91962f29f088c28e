package lossy

import (
	"bytes"
	"cmp"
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
	ready      map[net.Conn]bool     // the connections that have delivered a READY command
	farEnd     map[net.Conn]*station // for the hops of relayed connections, the station behind the relay
	deliveries map[lane][]time.Duration
}

// A lane is what a station sends to a peer, or receives from it. On a relayed path, it covers only the hop
// between the station and the relay.
type lane struct {
	station, peer *station
	direction     direction
}

func watchContacts(m *mesh) *contacts {
	c := &contacts{mesh: m, ready: map[net.Conn]bool{}, farEnd: map[net.Conn]*station{}, deliveries: map[lane][]time.Duration{}}
	m.net.Watch(c.record)
	return c
}

func (c *contacts) record(d memnet.Delivery) {
	from, to := c.stationOf(d.From), c.stationOf(d.To)
	if !c.ready[d.Conn] {
		c.farEnd[d.Conn] = cmp.Or(c.farEnd[d.Conn], c.relayedPeer(d.Data, from))
		c.ready[d.Conn] = bytes.Contains(d.Data, []byte("\x05READY"))
	}
	if !c.ready[d.Conn] || len(d.Data) == 0 {
		return
	}
	a, b := c.mesh.stations[0], c.mesh.stations[1]
	for _, l := range []lane{{from, to, outgoing}, {to, from, incoming}} {
		switch {
		case c.farEnd[d.Conn] == nil:
		case l.station == a, l.station == b:
			l.peer = c.farEnd[d.Conn] // it may be another relay
		default:
			continue
		}
		c.deliveries[l] = append(c.deliveries[l], c.mesh.age())
	}
}

func (c *contacts) stationOf(h *memnet.Host) *station {
	return c.mesh.stations[slices.IndexFunc(c.mesh.stations, func(s *station) bool { return s.host == h })]
}

// relayedPeer returns the target of a preamble of the kind "relay" in data, the origin of one of the kind "relayed",
// or nil: see docs/protocols/paths.md.
func (c *contacts) relayedPeer(data []byte, from *station) *station {
	for _, peer := range c.mesh.stations {
		id := peer.id.Load()
		hasKind := func(kind byte) bool {
			return bytes.Contains(data, slices.Concat([]byte{0xFE, kind}, from.id.Load()[:], id[:]))
		}
		if id != nil && (hasKind(4) || hasKind(5)) {
			return peer
		}
	}
	return nil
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
