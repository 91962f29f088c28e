//go:build long

package publish

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestOnlyTheSameUserPublishesANewVersionWithAPassphrase(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	port := clitest.Port(t)
	in := t.TempDir()
	secret := filepath.Join(t.TempDir(), "secret")
	if code, _, stderr := clitest.Execute(t, "", "keygen", "--passphrase", secret); code != cli.ExitOK {
		t.Fatal(stderr)
	}
	clitest.StartReceiver(t, port, in, "bob", "--secret-file", secret)
	publish := func(text string, args ...string) *clitest.Command {
		args = append([]string{"publish", clitest.WriteFile(t, "fw", text), "--secret-file", secret, "--name", "gw"}, args...)
		return clitest.Start(t, nil, clitest.OnLoopback(port, args...)...)
	}
	first := publish("1", "--stay")
	hosttest.AwaitFile(t, filepath.Join(in, "fw"), "1")
	first.Interrupt()
	if second := publish("2", "--to", "bob"); second.Exit() != cli.ExitOK {
		t.Errorf("the second version: %s", second.Stderr)
	}

	// Another user has no directory for a key.
	hosttest.SetHome(t, secret)
	other := publish("3", "--stay")
	other.Want("did not store the file")
	if !strings.Contains(other.Stderr.String(), "using a temporary key") {
		t.Errorf("standard error has:\n%s", other.Stderr)
	}
	clitest.WantFile(t, filepath.Join(in, "fw"), "2")
}
