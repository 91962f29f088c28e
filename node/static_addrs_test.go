package node

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

func TestHostNamesAddALimitedNumberOfAddresses(t *testing.T) {
	const names = 4
	s := newScript()
	for i := range names {
		s.play(t, fmt.Sprintf("config static tcp://mesh%d.example:7000", i))
	}
	s.play(t, "start")
	for i := range names {
		s.play(t, fmt.Sprintf("10ms up out%d local 10.0.0.1:33000 remote 10.%d.0.0:7000 peer A%d000000", 2*i+1, i+1, i))
	}
	for i, want := range []int{names + 256, names + 512, names + 768, 1024} {
		in := &Resolved{Host: fmt.Sprintf("mesh%d.example", i)}
		for k := range 300 {
			in.Addrs = append(in.Addrs, netip.AddrFrom4([4]byte{10, byte(i + 1), byte(k >> 8), byte(k)}))
		}
		var fx Effects
		s.e.Step(s.now, in, &fx)
		if got := len(s.e.Statics()); got != want {
			t.Errorf("after %s, there are %d static endpoints, want %d", in.Host, got, want)
		}
		notes := (&Effects{Notes: fx.Notes}).String()
		if !strings.Contains(notes, "a host name has too many addresses") {
			t.Errorf("the addresses of %s are ignored without a note", in.Host)
		}
		if got := strings.Contains(notes, "the static peers have too many addresses"); got != (want == 1024) {
			t.Errorf("with %d static endpoints, the total limit is reported: %v", want, got)
		}
	}
}
