//go:build long

package chat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAChatDoesNotSendItsOwnState(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	office := filepath.Join(t.TempDir(), "office")
	hosttest.WriteFile(t, filepath.Join(office, "notes.txt"), "hello")
	ann := clitest.StartChat(t, port, "ann", "--state", office, "--web", "127.0.0.1:0")
	ann.Want("?token=")
	bob := clitest.StartChat(t, port, "bob")
	ann.Want("bob is here")
	state := filepath.Join(office, "open")
	twin := filepath.Join(office, "twin")
	check.NoError(t, os.Link(filepath.Join(state, "web-token"), twin))
	ann.Type("/file " + office)
	ann.Want("chat state are not sent: " + state + ", " + twin + "\n")
	bob.Want("ann offers office/notes.txt (5 bytes): /get 1\n")
	ann.Type("/send bob " + filepath.Join(state, "identity"))
	ann.Want("put it in an archive")
}
