//go:build long

package publish

import (
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestAStandingOfferDoesNotInstallAFileThatIsBeingWritten(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	port := clitest.Port(t)
	lamp := installer(t, port, t.TempDir(), "lamp", `echo "installed <$(cat)>"`)
	image := clitest.WriteFile(t, "fw", "v1")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", image, "--expect", "lamp", "--stay")...)
	lamp.Want("installed <v1>")
	f, err := os.Create(image)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString("first half"); err != nil {
		t.Fatal(err)
	}
	if !p.Stderr.Await("has it open for writing") {
		t.Fatalf("publish does not say what it waits for: %s", p.Stderr)
	}
	if _, err := f.WriteString(", second half"); err != nil {
		t.Fatal(err)
	}
	_ = f.Close()
	lamp.Want("installed <first half, second half>")
	if got := strings.Count(lamp.Stdout.String(), "installed <"); got != 2 {
		t.Errorf("%d versions were installed:\n%s", got, lamp.Stdout)
	}
}
