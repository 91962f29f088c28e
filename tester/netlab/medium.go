package netlab

import (
	"math/rand/v2"
	"time"
)

const (
	// queueTime is how much data a station queues, and minQueue the least number of bytes.
	queueTime = 100 * time.Millisecond
	minQueue  = 30_000
	// headerSize is the size of an Ethernet header.
	headerSize = 14
)

// medium is the model behind a Radio. It carries Ethernet frames between stations, which take turns.
// It has no sockets and no clock, and is not safe for concurrent use.
type medium struct {
	quality  Radio
	rng      *rand.Rand
	stations []*mediumStation
	turn     int       // the station that sent last
	freeAt   time.Time // when the frame on the air ends
	flying   []frame   // in the order of arrival; limited by the bandwidth-delay product
	carried  int64
}

type mediumStation struct {
	receive func([]byte)
	address [6]byte // the source of its last frame
	queue   []frame
	queued  int // bytes
}

type frame struct {
	data []byte
	from *mediumStation
	at   time.Time // in a queue, when it was sent; afterwards, when it arrives
}

// newMedium returns a medium without stations.
func newMedium(q Radio, seed uint64) *medium {
	return &medium{quality: q, rng: rand.New(rand.NewPCG(seed, 0))}
}

// Add adds a station and returns its number. Advance calls receive for each frame to it.
func (m *medium) Add(receive func(frame []byte)) int {
	m.stations = append(m.stations, &mediumStation{receive: receive})
	return len(m.stations) - 1
}

// Carried returns the bytes of all frames that were on the air, including lost ones.
func (m *medium) Carried() int64 { return m.carried }

// Send queues a frame, or drops it if the station's queue is full. It keeps data.
func (m *medium) Send(now time.Time, from int, data []byte) {
	m.transmit(now)
	s := m.stations[from]
	isQueueFull := s.queued > minQueue && m.airTime(s.queued) > queueTime
	if len(data) < headerSize || isQueueFull {
		return
	}
	s.address = [6]byte(data[6:])
	s.queue = append(s.queue, frame{data, s, now})
	s.queued += len(data)
}

// Advance delivers the frames that have arrived by now. It returns when the next one
// arrives, or false if the medium is idle.
func (m *medium) Advance(now time.Time) (next time.Time, busy bool) {
	m.transmit(now)
	for len(m.flying) > 0 {
		f := m.flying[0]
		if f.at.After(now) {
			return f.at, true
		}
		m.flying = m.flying[1:]
		m.deliver(f)
	}
	return time.Time{}, false
}

func (m *medium) airTime(bytes int) time.Duration {
	return time.Duration(bytes) * 8 * time.Second / time.Duration(m.quality.Rate)
}

// transmit puts frames on the air whose turn has come by now. A late call loses no air time.
func (m *medium) transmit(now time.Time) {
	for idle := 0; idle < len(m.stations) && !m.freeAt.After(now); {
		m.turn = (m.turn + 1) % len(m.stations)
		s := m.stations[m.turn]
		if len(s.queue) == 0 {
			idle++
			continue
		}
		idle = 0
		f := s.queue[0]
		s.queue = s.queue[1:]
		s.queued -= len(f.data)
		if m.freeAt.Before(f.at) {
			m.freeAt = f.at
		}
		m.freeAt = m.freeAt.Add(m.airTime(len(f.data)))
		f.at = m.freeAt.Add(m.quality.Delay)
		m.flying = append(m.flying, f)
		m.carried += int64(len(f.data))
	}
}

func (m *medium) deliver(f frame) {
	to := [6]byte(f.data)
	toAll := to[0]&1 != 0
	loss := m.quality.Loss
	if toAll && isUDP(f.data) {
		// ARP and neighbor discovery are exempt from broadcast loss, because many access points
		// answer them.
		loss = m.quality.BroadcastLoss
	}
	for _, s := range m.stations {
		isAddressed := toAll || s.address == to
		if s != f.from && isAddressed && m.rng.Float64() >= loss {
			s.receive(f.data)
		}
	}
}

// EtherTypes, offsets in a frame, and IP protocol numbers.
const (
	arp                = "\x08\x06"
	ipv4, protocolAt   = "\x08\x00", headerSize + 9
	ipv6, nextHeaderAt = "\x86\xdd", headerSize + 6
	icmpv6TypeAt       = headerSize + 40
	udp, icmpv6        = 17, 58
)

// isAddressResolution reports whether a frame carries ARP or its IPv6 equivalent.
func isAddressResolution(data []byte) bool {
	const solicitation, advertisement = 135, 136
	kind := string(data[headerSize-2 : headerSize])
	if kind == ipv6 && len(data) > icmpv6TypeAt && data[nextHeaderAt] == icmpv6 {
		return data[icmpv6TypeAt] == solicitation || data[icmpv6TypeAt] == advertisement
	}
	return kind == arp
}

// isUDP reports whether a frame carries UDP over IPv4 or IPv6.
func isUDP(data []byte) bool {
	if len(data) <= protocolAt {
		return false
	}
	switch string(data[headerSize-2 : headerSize]) {
	case ipv4:
		return data[protocolAt] == udp
	case ipv6:
		return data[nextHeaderAt] == udp
	}
	return false
}
