//go:build long

package pipe

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// A pipe authenticates itself and its caller, and enforces the rules.
func TestPipeInARoster(t *testing.T) {
	t.Parallel()
	port, dir := clitest.Port(t), t.TempDir()
	as := func(name string, args ...string) []string {
		return clitest.OnLoopback(port, append(args, "--roster", filepath.Join(dir, name))...)
	}
	for _, args := range [][]string{
		as("gw", "roster", "init", "gw"),
		as("gw", "roster", "add", "s1", "--out", filepath.Join(dir, "s1")),
		as("gw", "roster", "rules", clitest.WriteFile(t, "rules", "gw call led\ns1 serve led\n")),
	} {
		if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitOK {
			t.Fatalf("%q: %s", args, stderr)
		}
	}
	rules, err := os.ReadFile(filepath.Join(dir, "gw", "roster"))
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "s1", "roster"), rules, 0o600)); err != nil {
		t.Fatal(err)
	}
	stdin, in := io.Pipe()
	defer in.Close()
	device := clitest.Start(t, stdin, as("s1", "pipe", "--json")...)
	io.WriteString(in, `{"jsonrpc":"2.0","method":"serve","params":{"service":"led"}}`+"\n")
	caller := clitest.Start(t, nil, as("gw", "call", "led", "on", "--wait", "1m")...)
	device.Want(`"method":"call"`)
	device.Want(`"member":"gw"}}`)
	io.WriteString(in, `{"jsonrpc":"2.0","id":1,"result":{"text":"lit"}}`+"\n")
	caller.Want("lit")

	io.WriteString(in, `{"jsonrpc":"2.0","id":1,"method":"call","params":{"service":"led"}}`+"\n")
	in.Close()
	if code := device.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d", code)
	}
	device.Want(`"error":{"code":403`)
	for line := range strings.Lines(device.Stdout.String()) {
		if !strings.HasPrefix(line, `{"jsonrpc":"2.0",`) {
			t.Errorf("the output has %q", line)
		}
	}
}
