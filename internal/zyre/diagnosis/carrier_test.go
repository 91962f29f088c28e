package diagnosis

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

func TestEachInterfaceWithoutCarrierIsReportedOnce(t *testing.T) {
	r := healthy()
	addUnplugged(&r)
	addPeer(&r, StateUnreachable).source = ip("10.0.0.7") // routed through eth1
	r.Interfaces = append(r.Interfaces, InterfaceReport{Name: "eth2", Addresses: []AddressReport{{Address: "10.0.2.7/24", Why: netif.NoCarrier}}})
	var got []string
	for _, f := range r.Findings() {
		if f.Code == NoCarrier {
			got = append(got, f.Interface)
		}
	}
	if want := []string{"eth1", "eth2"}; !slices.Equal(got, want) {
		t.Errorf("got findings for %v, want %v", got, want)
	}
}
