package top

import (
	"encoding/json"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestTopPrintsTables(t *testing.T) {
	port := clitest.Port(t)
	bob := clitest.StartChat(t, port, "bob")
	alice := clitest.StartChat(t, port, "alice")
	bob.Want("alice is here")
	var running sync.WaitGroup
	for _, args := range [][]string{{"top", "--count", "1", "--every", "900ms"}, {"top", "--json", "--count", "1", "--every", "900ms"}} {
		running.Go(func() {
			code, out, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, args...)...)
			if code != cli.ExitOK || !strings.Contains(out, "alice") || !strings.Contains(out, "bob") {
				t.Errorf("%v: exit code %d:\n%s%s", args, code, out, stderr)
			}
			if args[1] != "--json" {
				return
			}
			for line := range strings.Lines(out) {
				if !json.Valid([]byte(line)) {
					t.Errorf("no JSON: %s", line)
				}
			}
		})
	}
	running.Wait()
	alice.Type("/quit")
}
