package top

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestTopPrintsTables(t *testing.T) {
	port := clitest.Port(t)
	bob := clitest.StartChat(t, port, "bob")
	alice := clitest.StartChat(t, port, "alice")
	bob.Want("alice is here")
	for _, args := range [][]string{{"top", "--count", "1", "--every", "900ms"}, {"top", "--json", "--count", "1", "--every", "900ms"}} {
		code, out, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, args...)...)
		if code != cli.ExitOK || !strings.Contains(out, "alice") || !strings.Contains(out, "bob") {
			t.Errorf("%v: exit code %d:\n%s%s", args, code, out, stderr)
		}
		if args[1] != "--json" {
			continue
		}
		for line := range strings.Lines(out) {
			if !json.Valid([]byte(line)) {
				t.Errorf("no JSON: %s", line)
			}
		}
	}
	alice.Type("/quit")
}
