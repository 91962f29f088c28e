package lookup

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Simulated nodes announce no token, so this test needs real ones.
func TestTheNodesOfOneHostAnnounceOneToken(t *testing.T) {
	if _, err := os.Stat("/proc/sys/kernel/random/boot_id"); err != nil {
		t.Skip("the host has no boot ID:", err)
	}
	mesh := meshtest.NewRoster(t, "", "lamp")
	owner := zyretest.Start(t, mesh.Config("owner"))
	var tokens []string
	for range 2 {
		peer, _ := owner.Peer(zyretest.Start(t, mesh.Config("lamp"), owner).ID())
		tokens = append(tokens, peer.Headers[access.HostHeader])
	}
	check.Equal(t, "a token is announced", tokens[0] != "", true)
	check.Equal(t, "the second token", tokens[1], tokens[0])
}
