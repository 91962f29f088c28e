//go:build long

package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestAttachmentsNeedNoRule(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	mesh := meshtest.NewRoster(t, "owner call reboot", "alice", "bob")
	alice := clitest.StartChat(t, port, "alice", "--roster", mesh.Dir("alice"))
	bob := clitest.StartChat(t, port, "bob", "--roster", mesh.Dir("bob"), "--inbox", t.TempDir())
	alice.Want("* ✓bob is here")
	alice.Type("/file " + clitest.WriteFile(t, "notes", "first"))
	bob.Want("* ✓alice sends notes")
}
