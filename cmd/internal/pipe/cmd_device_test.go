//go:build long

package pipe

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
)

// A device is a running "zyre pipe" and its input.
type device struct {
	*clitest.Command
	in *io.PipeWriter
}

func startDevice(t *testing.T, args []string) device {
	stdin, in := io.Pipe()
	t.Cleanup(func() { in.Close() })
	return device{clitest.Start(t, stdin, args...), in}
}

func (d device) send(format string, args ...any) {
	fmt.Fprintf(d.in, `{"jsonrpc":"2.0",`+format+"}\n", args...)
}

func wantExit(t *testing.T, c *clitest.Command, want int, text string) {
	t.Helper()
	code := c.Exit()
	if got := c.Stdout.String() + c.Stderr.String(); code != want || !strings.Contains(got, text) {
		t.Errorf("exit code %d, want %d and %q: %s", code, want, text, got)
	}
}

func TestTheProgramConfirmsARollOutAcrossARestart(t *testing.T) {
	long.Only(t)
	t.Parallel()
	r := meshtest.NewRoster(t, "gw publish *", "gw gateway", "s1")
	port, dir := clitest.Port(t), t.TempDir()
	as := func(member string, args ...string) []string {
		return clitest.OnLoopback(port, append(args, "--roster", r.Dir(member))...)
	}
	box, inbox := filepath.Join(dir, "box"), filepath.Join(dir, "inbox")
	boot := func() device {
		d := startDevice(t, as("s1", "pipe", "--box", box))
		d.send(`"id":"r","method":"receive","params":{"dir":%q,"confirm":true,"reserve":0}`, inbox)
		d.Want(`"id":"r","result":{}`)
		return d
	}
	d := boot()
	id, err := letters.NodeID(box)
	if isOpen, _ := letters.InUse(box); err != nil || !isOpen {
		t.Fatalf("the box is not open: %v", err)
	}
	d.Want(id.String())
	wantExit(t, clitest.Start(t, nil, as("s1", "pipe", "--box", box)...), cli.ExitFailure, "another program has this box open")
	publisher := clitest.Start(t, nil, as("gw", "publish", clitest.WriteFile(t, "app", "v1"), "--expect", "s1", "--wait", "1m")...)
	d.Want(`"method":"file","params":{"type":"DELIVERED"`)
	d.Want(fmt.Sprintf(`"method":"install","params":{"file":"app","path":%q,"sha256":"3bfc2695`, filepath.Join(inbox, "app")))
	d.Want(`"attempt":1,`)
	d.in.Close()
	wantExit(t, d.Command, cli.ExitOK, `"member":"gw","roles":["gateway"]}}`)

	d = boot()
	d.Want(`"attempt":2,`)
	d.send(`"id":1,"result":{}`)
	wantExit(t, publisher, cli.ExitOK, "confirmed by 1 device")

	// A publisher also waits for a program that it does not expect.
	publisher = clitest.Start(t, nil, as("gw", "publish", clitest.WriteFile(t, "app", "v2"), "--wait", "1m")...)
	d.Want(`"id":2,"method":"install"`)
	d.send(`"id":2,"error":{"code":500,"message":"bad signature"}`)
	wantExit(t, publisher, cli.ExitFailure, "error 500: bad signature")
	d.send(`"id":"again","method":"receive","params":{"dir":"other"}`)
	d.Want("only one inbox")
}

func TestReceiveRunsACommand(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs cat")
	}
	t.Parallel()
	port, inbox := clitest.Port(t), filepath.Join(t.TempDir(), "inbox")
	file := clitest.WriteFile(t, "app", "the content")
	d := startDevice(t, clitest.OnLoopback(port, "pipe", "--name", "s1"))
	d.send(`"id":1,"method":"receive","params":{"dir":%q}`, file)
	d.Want(`"id":1,"error":{"code":-32000,"message":"inbox:`)
	d.send(`"id":2,"method":"receive","params":{"dir":%q,"command":["cat"],"reserve":0}`, inbox)
	d.Want(`"id":2,"result":{}`)
	wantExit(t, clitest.Start(t, nil, clitest.OnLoopback(port, "publish", file, "--expect", "s1", "--wait", "1m")...), cli.ExitOK, "confirmed")
	d.Want(`"type":"COMMAND"`)
	d.Want(`"method":"event","params":{"type":"EXIT"`) // The receiver leaves the events to the program.
	if !strings.Contains(d.Stderr.String(), "the content") || strings.Contains(d.Stdout.String(), "the content") {
		t.Errorf("the command's output is not on standard error: %s", d.Stderr)
	}

	// A receiver that cannot continue ends the session.
	if err := os.RemoveAll(inbox); err != nil {
		t.Fatal(err)
	}
	if os.WriteFile(inbox, nil, 0o600) == nil { // Otherwise, the receiver has already created it again.
		wantExit(t, d.Command, cli.ExitFailure, "receive: inbox:")
	}
}

func TestServeWaitsForNewerRulesWhileItIsAlone(t *testing.T) {
	long.Only(t)
	t.Parallel()
	r := meshtest.NewRoster(t, "owner call led", "s1")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := clitest.OnLoopback(clitest.Port(t), "serve", "led", "--roster", r.Dir("s1"))
	server := clitest.Start(t, nil, append(args, "--", self)...)
	if !server.Stderr.Await("waiting for rules that allow it") {
		t.Fatalf("no warning: %s", server.Stderr)
	}
	r.SetRules("s1 serve led")
	server.Want("offers led")
}
