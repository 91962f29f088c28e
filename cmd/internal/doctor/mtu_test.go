package doctor

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestEachOtherHostIsProbedOnce(t *testing.T) {
	var names []string
	for _, peer := range onePerHost([]zyre.Peer{
		{Name: "local", Endpoint: "tcp://127.0.0.1:1"},
		{Name: "first", Endpoint: "tcp://192.0.2.1:1"},
		{Name: "same host", Endpoint: "tcp://192.0.2.1:2"},
		{Name: "relayed", Endpoint: "tcp://192.0.2.2:1", Path: "relay"},
		{Name: "IPv6", Endpoint: "tcp://[2001:db8::1]:1"},
	}) {
		names = append(names, peer.Name)
	}
	if want := []string{"first", "relayed", "IPv6"}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
}
