package zyre_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestEveryPathUsesTheRecordLayer(t *testing.T) {
	want := record.Cipher(record.LocalOffer()[0]).String()
	for firewalls, path := range []string{"direct", "reverse", "relay"} {
		t.Run(path, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				security := &zyre.Security{Allow: zyre.AllowAny}
				var pair [2]*station
				for i, name := range []string{"ann", "bob"} {
					pair[i] = addStation(lan, name, zyre.Config{Security: security})
					pair[i].host.BlockIncoming(i < firewalls)
				}
				addStation(lan, "relay", zyre.Config{Security: security, Relay: true})
				time.Sleep(time.Minute)
				body := bytes.Repeat([]byte("0123456789"), 30_000)
				for i, s := range pair {
					other := pair[1-i]
					if p, _ := s.Peer(other.ID()); p.Path != path || p.Cipher != want {
						t.Fatalf("%s has path %q and cipher %q, want %q", s.Name(), p.Path, p.Cipher, want)
					}
					if err := s.Whisper(t.Context(), other.ID(), body); err != nil {
						t.Fatal(err)
					}
					time.Sleep(5 * time.Second)
					if got := other.got(zyre.Whisper); len(got) != 1 || !bytes.Equal(got[0].Frames[0], body) {
						t.Errorf("%s received %d whispers, or a damaged one", other.Name(), len(got))
					}
				}
			})
		})
	}
}
