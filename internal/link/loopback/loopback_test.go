package loopback

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestEverySpellingOfLoopbackIsRecognized(t *testing.T) {
	for want, hosts := range map[bool][]string{
		true: {
			"127.0.0.1", "127.9.9.9", "[::1]", "[::1%lo]", "[::ffff:127.0.0.1]", "[::ffff:7f00:1]", "0.0.0.0", "[::]", "[::%lo]", "[::ffff:0.0.0.0]", "*",
			"localhost", "LocalHost", "localhost.", "db.localhost", "db.LOCALHOST.", "localhost.localdomain", "ip6-localhost", "ip6-loopback",
			"127.1", "127.0.1", "127.0.0.1.", "0177.0.0.1", "127.000.000.001", "2130706433", "0x7F000001", "0x7f.1", "0",
		},
		false: {"10.0.0.1", "128.0.0.1", "[fd00::1]", "[fe80::1%eth0]", "kitchen", "pi4", "localhost.example.org", "notlocalhost", "127.example.org"},
	} {
		for _, host := range hosts {
			ep, err := zre.ParseEndpoint("tcp://" + host + ":5000")
			if err != nil {
				t.Fatal(err)
			}
			if got := MayBe(ep); got != want {
				t.Errorf("%s: got %v, want %v", host, got, want)
			}
		}
	}
}
