//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLabelsReachTheCommandAndTheOutput(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port := clitest.Port(t)
	r := clitest.Start(t, nil, append(clitest.OnLoopback(port, "receive", t.TempDir(), "--name", "lamp", "--json"),
		"--", "sh", "-c", `echo "<$ZYRE_FILE_LABEL>"`)...)
	image := filepath.Join(t.TempDir(), "fw-1.2.bin")
	write := func(text string) {
		if err := os.WriteFile(image+".new", []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(image+".new", image); err != nil {
			t.Fatal(err)
		}
	}
	// On a busy machine, discovering the receiver may take longer than the command waits.
	inventory := func() (text string) {
		zyretest.Wait(t, func() bool {
			var code int
			code, text, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "inventory")...)
			return code == 0
		}, "no receiver has answered")
		return text
	}
	write("one")
	clitest.WantPublish(t, port, []string{image, "--as", "labeled", "--expect", "lamp", "--json"}, 0, `"label":"fw-1.2.bin"`)
	r.Want(`"label":"fw-1.2.bin","ok":true`)

	write("two")
	offer := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", image, "--as", "labeled", "--label", "2.0 β", "--stay")...)
	r.Want(`"label":"2.0 β","ok":true`)
	write("three")
	r.Want(`8b5b9db0c13db24256c829aa364aa90c6d2eba318b9232a4ab9313b954d3555f","ok":true`)
	if got := r.Stderr.String(); !strings.Contains(got, "<fw-1.2.bin>\n<2.0 β>\n<>\n") {
		t.Errorf("the command printed %q", got)
	}
	offer.Interrupt()
	if got := offer.Stderr.String(); strings.Count(got, "restart publish with a new --label") != 1 {
		t.Errorf("want one warning about the label, got %q", got)
	}

	offer = clitest.Start(t, nil, clitest.OnLoopback(port, "publish", image, "--as", "labeled", "--label", "2.0 β", "--stay", "--expect", "lamp")...)
	offer.Want("not run again")
	offer.Interrupt()
	if got := offer.Stderr.String(); strings.Count(got, "restart publish with a new --label") != 1 {
		t.Errorf("after a restart with the old label, want one warning, got %q", got)
	}
	if got := inventory(); !strings.HasSuffix(got, "labeled\n") {
		t.Errorf("after a restart with the old label, the inventory is %q", got)
	}

	clitest.Start(t, nil, clitest.OnLoopback(port, "publish", image, "--as", "labeled", "--label", "3.0", "--stay", "--expect", "lamp")...).Want("not run again")
	if got := inventory(); !strings.Contains(got, "labeled (3.0)") {
		t.Errorf("after a restart with a new label, the inventory is %q", got)
	}
}

func TestAnInterruptedReinstallDoesNotAdviseRepeatingIt(t *testing.T) {
	p := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "publish", "doc.go", "--reinstall", "--expect", "lamp")...)
	p.Want("WAITING")
	clitest.WantEnd(t, p, p.Interrupt(), 1, "pass only the devices that did not confirm")
}

func TestInvalidUsesOfReinstallAreRejected(t *testing.T) {
	clitest.WantPublish(t, clitest.Port(t), []string{"doc.go", "--reinstall"}, 2, "needs --expect or --role")
	clitest.WantPublish(t, clitest.Port(t), []string{"doc.go", "--reinstall", "--expect", "lamp", "--stay"}, 2, "cannot be combined with --stay")
}

func TestInvalidLabelsAreRejected(t *testing.T) {
	for _, label := range []string{"a\nb", strings.Repeat("x", 101)} {
		clitest.WantPublish(t, clitest.Port(t), []string{"doc.go", "--label", label}, 2, "at most 100 bytes")
	}
}
