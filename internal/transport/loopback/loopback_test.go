package loopback

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestSpellingsOfLoopback(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.2": true, "::1": true, "0.0.0.0": true, "::%lo": true, "::ffff:0.0.0.0": true, "*": true,
		"LocalHost.": true, "a.localhost": true, "ip6-loopback": true, "127.1": true, "0x7f000001": true,
		"10.0.0.1": false, "fe80::1%eth0": false, "localhost.example": false, "node1": false,
	} {
		if got := MayBe(zre.Endpoint{Host: host, Port: 1}); got != want {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
}
