package netlab

import (
	"testing"
	"time"
)

// datagram returns a UDP broadcast of 1000 bytes.
func datagram(from byte) []byte {
	data := make([]byte, 1000)
	copy(data, []byte{0: 0xff, 11: from, 12: 0x08, 23: 17})
	return data
}

func TestStationsShareTheRate(t *testing.T) {
	m := newMedium(Radio{Rate: 1e6, Delay: 200 * time.Millisecond}, 1)
	var got [2]int
	for i := range got {
		m.Add(func([]byte) { got[i]++ })
	}
	start := time.Unix(1, 0)
	for i := range got {
		for range 100 {
			m.Send(start, i, datagram(byte(i)))
		}
	}
	m.Advance(start.Add(360 * time.Millisecond))
	if got != [2]int{10, 10} {
		t.Errorf("160 ms of air time carried %v frames, want 10 each", got)
	}
	if _, busy := m.Advance(start.Add(time.Hour)); busy || m.Carried() != 63_000 {
		t.Errorf("busy %v after %d bytes, want two full queues and one frame", busy, m.Carried())
	}
}

func TestBroadcastsGetLost(t *testing.T) {
	m := newMedium(Radio{Rate: 1e9, BroadcastLoss: 0.3}, 1)
	got := 0
	m.Add(func([]byte) { t.Error("the sender hears itself") })
	m.Add(func([]byte) { got++ })
	for range 1000 {
		m.Send(time.Unix(1, 0), 0, datagram(0))
	}
	m.Advance(time.Unix(2, 0))
	if got < 650 || got > 750 {
		t.Errorf("%d of 1000 arrived, want about 700", got)
	}
}

func TestOnlyOneWayCutsPassAddressResolution(t *testing.T) {
	path := portPair{"a", "b"}
	oneWay := faults{cut: map[portPair]bool{path: true}}
	bothWays := faults{cut: map[portPair]bool{path: true, {"b", "a"}: true}}
	for name, c := range map[string]struct {
		frame  []byte
		passes bool
	}{
		"ARP":                    {[]byte{12: 0x08, 13: 0x06}, true},
		"neighbor advertisement": {[]byte{12: 0x86, 13: 0xdd, 20: 58, 54: 136}, true},
		"IPv6 ping":              {[]byte{12: 0x86, 13: 0xdd, 20: 58, 54: 128}, false},
		"truncated":              {[]byte{12: 0x86, 13: 0xdd}, false},
		"UDP":                    {datagram(0), false},
	} {
		if oneWay.drops(path, c.frame) == c.passes || !bothWays.drops(path, c.frame) {
			t.Errorf("%s: dropped by a cut: %v, by a split: %v", name, oneWay.drops(path, c.frame), bothWays.drops(path, c.frame))
		}
	}
}
