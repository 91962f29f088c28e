//go:build long

package talk

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// TestChatOverEveryPath plays a short day in an office with a firewall, client isolation and a relay.
func TestChatOverEveryPath(t *testing.T) {
	long.Only(t)
	for seed := range uint64(*daySeeds) {
		for _, mode := range []string{"plain", "secure"} {
			t.Run(fmt.Sprint(mode, "/", seed), func(t *testing.T) {
				zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
					chatOverEveryPath(newOffice(t, lan, seed), mode == "secure")
				})
			})
		}
	}
}

func chatOverEveryPath(o *office, secure bool) {
	add := func(name string, restrict func(*desk)) *desk {
		d := addDesk(o.t, o.lan, name, restrict, func(d *desk) {
			if secure {
				cert, err := curve.Generate()
				d.must(err)
				d.cfg.Security = &zyre.Security{Cert: cert, Allow: zyre.AllowAny}
			}
		})
		o.desks = append(o.desks, d)
		return d
	}
	relay := add("relay", func(d *desk) { d.cfg.Relay = true })
	laptop := add("laptop", func(d *desk) { d.firewalled = true })
	phone := add("phone", func(d *desk) { d.isolated = true })
	tablet := add("tablet", func(d *desk) { d.isolated = true })
	time.Sleep(30 * time.Second) // everyone must know the others before whispering to them

	o.play(15 * time.Minute)
	o.check()
	phone.wantPath(relay, "direct")
	phone.wantPath(laptop, "reverse")
	phone.wantPath(tablet, "relay")
}

func (d *desk) wantPath(to *desk, want string) {
	d.t.Helper()
	if peer, _ := d.current().Node().Peer(to.current().Node().ID()); peer.Path != want {
		d.t.Errorf("%s has the path %q to %s, want %q", d, peer.Path, to, want)
	}
}
