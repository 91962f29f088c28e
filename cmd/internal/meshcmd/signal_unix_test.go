//go:build unix

package meshcmd

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestSignalsCauseAGracefulExit(t *testing.T) {
	for _, sig := range []os.Signal{syscall.SIGINT, syscall.SIGTERM} {
		t.Run(sig.String(), func(t *testing.T) {
			port := clitest.Port(t)
			l, _ := clitest.StartListen(t, port, "ear")
			self, err := os.Executable()
			if err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(clitest.Context(t), self, clitest.OnLoopback(port, "listen", "--name", "leaver")...)
			cmd.Env = append(os.Environ(), clitest.AsProgram+"=yes")
			out := clitest.NewOutput()
			cmd.Stdout = out
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			l.Want(`"name":"leaver","headers"`)
			if !out.Await("ENTER   ear") {
				t.Fatalf("leaver printed %q", out)
			}
			if err := cmd.Process.Signal(sig); err != nil {
				t.Fatal(err)
			}
			if err := cmd.Wait(); err != nil {
				t.Errorf("%v: %v", sig, err)
			}
			l.Want(`"name":"leaver","reason":"goodbye"`)
			if s := out.String(); !strings.Contains(s, " STOP ") {
				t.Errorf("the output ends without STOP: %q", s)
			}
		})
	}
}
