//go:build long

package meshcmd

import (
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestWrongUsageOfSwim(t *testing.T) {
	short, text := clitest.WriteFile(t, "key", "MDEyMzQ1"), clitest.WriteFile(t, "key", "not base64")
	for _, tt := range []struct{ line, says string }{
		{"listen --swim here", "--swim"},
		{"listen --swim udp://*:7946", "--swim"},
		{"listen --swim 65536", "--swim"},
		{"listen --swim-join :7946", "--swim-join"},
		{"listen --swim-join udp://a:1", "--swim-join"},
		{"listen --swim-join a:0", "--swim-join"},
		{"listen --swim-key-file " + short, "--swim or --swim-join"},
		{"listen --swim 0 --swim-key-file " + short, "16, 24 or 32 bytes in base64"},
		{"listen --swim 0 --swim-key-file " + text, "16, 24 or 32 bytes in base64"},
		{"listen --swim 0 --swim-key-file none", syscall.ENOENT.Error()},
	} {
		code, stdout, stderr := clitest.Execute(t, "", strings.Fields(tt.line)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, tt.says) || stdout != "" {
			t.Errorf("%s: exit code %d, stdout %q, stderr %q", tt.line, code, stdout, stderr)
		}
	}
}

// freeAddress returns an address on which no program listens.
func freeAddress(t *testing.T) string {
	t.Helper()
	return "127.0.0.1:" + clitest.Port(t)
}

// Two nodes connect without beacons: the second one knows the address of the first. A third node has another
// key and connects to neither.
func TestNodesDiscoverEachOtherWithSwim(t *testing.T) {
	t.Parallel()
	key, other := clitest.WriteFile(t, "key", "MDEyMzQ1Njc4OWFiY2RlZg=="), clitest.WriteFile(t, "key", "ZmVkY2JhOTg3NjU0MzIxMA==")
	at := freeAddress(t)
	mesh := []string{"listen", "--port", "-1", "--interface", "lo", "--json", "--name"}
	one := clitest.Start(t, nil, append(mesh, "one", "--swim", at, "--swim-key-file", key)...)
	one.Want(`"type":"READY"`)
	two := clitest.Start(t, nil, append(mesh, "two", "--swim", "127.0.0.1:0", "--swim-join", at, "--swim-key-file", key)...)
	one.Want(`"name":"two"`)
	two.Want(`"name":"one"`)
	eve := clitest.Start(t, nil, append(mesh, "eve", "--swim", "127.0.0.1:0", "--swim-join", at, "--swim-key-file", other, "--for", "1s")...)
	if code := eve.Exit(); code != cli.ExitOK || strings.Contains(eve.Stdout.String(), "ENTER") {
		t.Errorf("exit code %d, stdout\n%s", code, eve.Stdout)
	}
}
