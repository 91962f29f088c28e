//go:build long

package chat

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestAChatShowsTheNameOfAKey(t *testing.T) {
	t.Parallel()
	certs := t.TempDir()
	for _, name := range []string{"ann", "bob", "carol"} {
		cert, err := curve.Generate()
		check.NoError(t, err)
		check.NoError(t, cert.Save(filepath.Join(certs, name)))
	}
	port := clitest.Port(t)
	ann := clitest.StartChat(t, port, "ann", "--cert", filepath.Join(certs, "ann"), "--allow", certs)
	carol := clitest.StartChat(t, port, "bob", "--cert", filepath.Join(certs, "carol"), "--allow", certs)
	carol.Want("ann is here")
	carol.Type("/w ann hello")
	ann.Want("✓carol whispers: hello")

	out := script(t, port, "", "--cert", filepath.Join(certs, "bob"), "--allow", certs, "--state", t.TempDir())
	if !strings.Contains(out, "You are bob ") {
		t.Errorf("without --name: %q", out)
	}
}

func TestAChatUsesItsMemberName(t *testing.T) {
	t.Parallel()
	members := meshtest.NewRoster(t, "", "ann", "bob")
	port := clitest.Port(t)
	in, keys := io.Pipe()
	t.Cleanup(func() { _ = keys.Close() })
	ann := clitest.Start(t, in, clitest.OnLoopback(port, "chat", "--roster", members.Dir("ann"))...)
	ann.Want("You are ann")
	bob := clitest.StartChat(t, port, "bob", "--roster", members.Dir("bob"))
	laptop := clitest.StartChat(t, port, "laptop", "--roster", members.Dir("ann"))
	bob.Want("ann is here")
	bob.Want("~laptop (✓ann) is here")
	bob.Type("/msg ann hello")
	ann.Want("bob whispers: hello")
	laptop.Want("bob whispers: hello")
}
