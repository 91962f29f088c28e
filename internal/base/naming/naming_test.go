package naming

import (
	"strings"
	"testing"
)

// Nodes of different releases find each other by these names.
func TestNamesDoNotChange(t *testing.T) {
	got := strings.Join([]string{MapService, LeaseService, ChatService, ServiceGroup, MapGroup, LeaseGroup, ChatGroup, BridgeGroup, BusyBridges}, " ")
	if want := "map/ lease/ zyre-chat/ @ @map/ @lease/ @zyre-chat/ @bridge/ @bridges/busy"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
