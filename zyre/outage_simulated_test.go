package zyre_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTimeBeforeEnterDoesNotCountTowardExpired(t *testing.T) {
	for _, unheard := range []time.Duration{0, 12 * time.Second, 25 * time.Second, 70 * time.Second} {
		for _, outage := range []time.Duration{20 * time.Second, 29 * time.Second} {
			t.Run(fmt.Sprint(unheard, "/", outage), func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { outageAtFirstEnter(t, lan, unheard, outage) })
			})
		}
	}
}

// outageAtFirstEnter drops the packets of a device that accepts no connections for the time unheard, and starts
// an outage as soon as its gateway has reported ENTER.
func outageAtFirstEnter(t *testing.T, lan *zyretest.LAN, unheard, outage time.Duration) {
	gateway := addStation(lan, "gateway", zyre.Config{})
	device := addStation(lan, "device", zyre.Config{})
	device.host.BlockIncoming(true)
	restore := func() {
		lan.Heal()
		lan.SetLink(device.host, gateway.host, zyretest.Link{Delay: 20 * time.Millisecond})
		lan.SetLink(gateway.host, device.host, zyretest.Link{Delay: 20 * time.Millisecond})
	}
	restore()
	lan.Cut(device.host, gateway.host)
	time.Sleep(unheard)
	restore()
	for began := time.Now(); len(gateway.got(zyre.Enter)) == 0; time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the nodes did not connect")
		}
	}
	lan.Partition(device.host)
	device.want(t, zyre.Enter, 0)
	if err := gateway.Whisper(t.Context(), device.ID(), []byte("first")); err != nil {
		t.Fatal(err)
	}
	time.Sleep(outage)
	restore()
	time.Sleep(time.Minute)
	device.want(t, zyre.Whisper, 1)
	device.want(t, zyre.Exit, 0)
	gateway.want(t, zyre.Exit, 0)
}
