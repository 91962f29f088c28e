package doctor

import (
	"encoding/hex"
	"net/netip"
	"strings"
	"testing"
)

// These packets carry "ZRE" from UDP port 1000 to 5671: an IPv4 packet with options, and an
// IPv6 packet.
var (
	packet4 = unhex("46000024 00000000 40110000 0a000002 0a0000ff 01010100  03e8 1627 000b 0000 5a5245")
	packet6 = unhex("60000000 000b1101 fe800000000000000000000000000002 ff020000000000000000000000000001  03e8 1627 000b 0000 5a5245")
)

func unhex(s string) []byte {
	b, err := hex.DecodeString(strings.ReplaceAll(s, " ", ""))
	if err != nil {
		panic(err)
	}
	return b
}

func TestDatagramsOfPackets(t *testing.T) {
	for from, p := range map[string][]byte{"10.0.0.2": packet4, "fe80::2": packet6} {
		got, port, data, ok := datagram(p)
		if !ok || got != netip.MustParseAddr(from) || port != 5671 || string(data) != "ZRE" {
			t.Errorf("%x: %v %d %q %v", p, got, port, data, ok)
		}
		for n := range p {
			if _, _, data, ok := datagram(p[:n]); ok {
				t.Errorf("%d bytes of %d are a datagram of %q", n, len(p), data)
			}
		}
	}
}

func FuzzDatagram(f *testing.F) {
	f.Add(packet4)
	f.Add(packet6)
	f.Fuzz(func(t *testing.T, p []byte) {
		if _, _, data, ok := datagram(p); ok && len(data) > len(p) {
			t.Errorf("%d bytes of %d", len(data), len(p))
		}
	})
}
