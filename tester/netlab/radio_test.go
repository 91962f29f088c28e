package netlab

import (
	"fmt"
	"net/netip"
	"os"
	"slices"
	"testing"
)

// A split and a loss stop packets on a bridge and on a radio alike.
func TestFaultsOnEachMedium(t *testing.T) {
	needLab(t)
	for _, medium := range []string{"bridge", "radio"} {
		t.Run(medium, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			lab, err := New(ctx)
			must(t, err)
			t.Cleanup(func() { must(t, lab.Close()) })
			lan, err := lab.Bridge(ctx)
			if medium == "radio" {
				if _, err := os.Stat("/dev/net/tun"); err != nil {
					t.Skip(err)
				}
				lan, err = lab.Radio(Radio{Rate: 20_000_000})
			}
			must(t, err)
			var all []*station
			for i := range 3 {
				h, err := lab.Host(ctx)
				must(t, err)
				must(t, h.Plug(ctx, "eth0", lan, netip.MustParsePrefix(fmt.Sprintf("10.1.0.%d/24", i+1))))
				all = append(all, &station{Host: h, t: t})
				all[i].start(ctx, "0.0.0.0:7000")
			}
			check := func(what string, want ...bool) {
				t.Helper()
				var got []bool
				for i := range want {
					addr := fmt.Sprintf("10.1.0.%d:7000", i+2)
					reached := all[0].reaches(addr)
					for try := 0; want[i] && !reached && try < 100; try++ {
						reached = all[0].reaches(addr)
					}
					got = append(got, reached)
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s: the first host reaches the others: %v, want %v", what, got, want)
				}
			}
			check("at first", true, true)
			must(t, lab.Split(ctx, "eth0", []*Host{all[0].Host, all[1].Host}, []*Host{all[2].Host}))
			check("split", true, false)
			must(t, lab.Lose(ctx, 1000))
			check("all lost", false)
			must(t, lab.MendAll(ctx))
			check("mended", true, true)
			must(t, all[2].Lose(ctx, "eth0", 1000))
			check("all of one host lost", true, false)
		})
	}
}
