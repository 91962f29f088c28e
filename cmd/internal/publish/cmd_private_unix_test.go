//go:build long && unix

package publish

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// With a passphrase, the key in each user's configuration directory identifies the sender.
func TestAPrivateFileIsNamedToItsKeyAndByACommand(t *testing.T) {
	hosttest.NewHome(t)
	port, source := clitest.Port(t), filepath.Join(t.TempDir(), "docs")
	secret := "--secret-file=" + clitest.WriteFile(t, "secret", "correct horse battery staple, and a few more words")
	hosttest.WriteFile(t, source+"/will", "x")
	clitest.StartReceiver(t, port, t.TempDir(), "nas", "--archive", secret)
	installer(t, port, t.TempDir(), "lamp", "true", "--archive", secret)
	for _, receiver := range []string{"nas", "lamp"} {
		clitest.WantPublish(t, port, []string{source, "--mirror", "--to", receiver, secret}, 0)
	}
	wantNames := func(who string, want int) {
		t.Helper()
		_, list, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "inventory", secret)...)
		check.Equal(t, "the names that "+who+" sees in\n"+list, strings.Count(list, "docs/will"), want)
	}
	wantNames("the sender", 2)
	hosttest.NewHome(t)
	wantNames("another user", 1)
}

func TestACheckNamesTheFilesOfAReceiverWithACommand(t *testing.T) {
	hosttest.NewHome(t)
	port, first, second := clitest.Port(t), filepath.Join(t.TempDir(), "app"), filepath.Join(t.TempDir(), "app")
	hosttest.WriteFile(t, first+"/image", "x")
	hosttest.WriteFile(t, second+"/notes", "y")
	installer(t, port, t.TempDir(), "lamp", "true", "--archive")
	clitest.WantPublish(t, port, []string{first, "--mirror", "--to", "lamp"}, 0)
	hosttest.NewHome(t)
	clitest.WantPublish(t, port, []string{second, "--mirror", "--check", "--force", "--to", "lamp"}, 1, "app/image")
}
