package netlab

import (
	"fmt"
	"net/netip"
	"os"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A split and a loss stop packets on a bridge and on a radio alike.
func TestFaultsOnEachMedium(t *testing.T) {
	needLab(t)
	for _, medium := range []string{"bridge", "radio"} {
		t.Run(medium, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			lab, err := New(ctx)
			check.NoError(t, err)
			t.Cleanup(func() { check.NoError(t, lab.Close()) })
			lan, err := lab.Bridge(ctx)
			if medium == "radio" {
				if _, err := os.Stat("/dev/net/tun"); err != nil {
					t.Skip(err)
				}
				lan, err = lab.Radio(Radio{Rate: 20_000_000})
			}
			check.NoError(t, err)
			var all []*station
			for i := range 3 {
				h, err := lab.Host(ctx)
				check.NoError(t, err)
				check.NoError(t, h.Plug(ctx, "eth0", lan, netip.MustParsePrefix(fmt.Sprintf("10.1.0.%d/24", i+1))))
				all = append(all, &station{Host: h, t: t})
				all[i].start(ctx, "0.0.0.0:7000")
			}
			verify := func(what string, want ...bool) {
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
			verify("at first", true, true)
			check.NoError(t, lab.Split(ctx, "eth0", []*Host{all[0].Host, all[1].Host}, []*Host{all[2].Host}))
			verify("split", true, false)
			check.NoError(t, lab.Lose(ctx, 1000))
			verify("all lost", false)
			check.NoError(t, lab.MendAll(ctx))
			verify("mended", true, true)
			check.NoError(t, all[2].Lose(ctx, "eth0", 1000))
			verify("all of one host lost", true, false)
		})
	}
}
