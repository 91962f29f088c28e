package zyre

import (
	"fmt"
	"slices"
	"testing"
)

func TestAdvertiseWithTheInboxPort(t *testing.T) {
	n, err := Start(t.Context(), Config{
		Interface: "lo", BeaconPort: -1,
		Advertise: []string{"tcp://gate.example:*", "tcp://[2001:db8::1]:*", "tcp://198.51.100.1:7000"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Close(t.Context()) }()
	port := n.inbox.Addr().Port()
	want := []string{fmt.Sprintf("tcp://gate.example:%d", port), fmt.Sprintf("tcp://[2001:db8::1]:%d", port), "tcp://198.51.100.1:7000"}
	if got := n.Endpoints(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
