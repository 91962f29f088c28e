//go:build long

package meshcmd

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/link"
)

// gossipHub starts "gossip serve" and returns the command and its endpoint.
func gossipHub(t *testing.T, args ...string) (*clitest.Command, string) {
	t.Helper()
	r := clitest.Start(t, nil, append([]string{"gossip", "serve", "--json", "--bind", "tcp://*:*", "--interface", "lo"}, args...)...)
	r.Want(`"type":"READY"`)
	var ready jsonFind
	line, _, _ := strings.Cut(r.Stdout.String(), "\n")
	if err := json.Unmarshal([]byte(line), &ready); err != nil {
		t.Fatalf("%q: %v", line, err)
	}
	return r, ready.Endpoint
}

func TestNodesConnectThroughAHub(t *testing.T) {
	t.Parallel()
	hub, at := gossipHub(t)
	second, also := gossipHub(t, "--connect", at)
	gossip := []string{"--port", "-1", "--interface", "lo", "--json", "--gossip-connect"}
	one := clitest.Start(t, nil, append([]string{"listen", "--name", "one"}, append(gossip, at)...)...)
	two := clitest.Start(t, nil, append([]string{"listen", "--name", "two"}, append(gossip, also)...)...)
	one.Want(`"type":"ENTER"`)
	two.Want(`"type":"ENTER"`)
	one.Want(`"name":"two"`)
	id := clitest.Events(t, one.Stdout.String())[0].Peer
	hub.Want(`{"type":"FOUND","peer":"` + id + `","endpoint":"tcp://127.0.0.1:`)
	second.Want(`{"type":"FOUND","peer":"` + id + `","endpoint":"tcp://127.0.0.1:`)

	code, stdout, stderr := clitest.Execute(t, "", "gossip", "show", at)
	if code != cli.ExitOK || strings.Count(stdout, "\n") != 3 || !strings.Contains(stdout, id+"  tcp://127.0.0.1:") {
		t.Errorf("show: exit code %d, stdout\n%s, stderr %q", code, stdout, stderr)
	}
	code, stdout, _ = clitest.Execute(t, "", "gossip", "show", "--json", at, also)
	if code != cli.ExitOK || strings.Count(stdout, "\n") != 4 || strings.Count(stdout, `"key":"`+id+`"`) != 2 ||
		strings.Count(stdout, `{"type":"TUPLE","hub":"`+at+`"`) != 2 {
		t.Errorf("show --json: exit code %d, stdout\n%s", code, stdout)
	}
	one.Interrupt()
	hub.Want(`{"type":"GONE","peer":"` + id + `"}`)
	second.Want(`{"type":"GONE","peer":"` + id + `"}`)
	two.Want(`"reason":"goodbye"`)
	if code := hub.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
}

func TestGossipShowWithoutAHub(t *testing.T) {
	t.Parallel()
	code, stdout, stderr := clitest.Execute(t, "", "gossip", "show", "tcp://127.0.0.1:1", "--wait", "200ms")
	if code != cli.ExitFailure || !strings.Contains(stderr, "cannot reach tcp://127.0.0.1:1: ") || stdout != "KEY  VALUE\n" {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
}

func TestGossipShowFailsIfTheHubDoesNotFinish(t *testing.T) {
	t.Parallel()
	accepted := make(chan *link.Conn, 1)
	cfg := link.Config{Socket: link.Router, Accept: []link.SocketType{link.Dealer}}
	hub, err := link.Listen(t.Context(), "127.0.0.1:0", cfg, func(c *link.Conn) { accepted <- c })
	if err != nil {
		t.Fatal(err)
	}
	defer hub.Close()
	code, _, stderr := clitest.Execute(t, "", "gossip", "show", "tcp://"+hub.Addr().String(), "--wait", "900ms")
	if code != cli.ExitFailure {
		t.Errorf("exit code %d", code)
	}
	select {
	case c := <-accepted:
		c.Close()
	default:
		t.Skip("the machine was too busy for a handshake")
	}
	if !strings.Contains(stderr, "may be incomplete") {
		t.Errorf("stderr %q", stderr)
	}
}

func TestGossipServeAsText(t *testing.T) {
	r := clitest.Start(t, nil, "gossip", "serve", "--bind", "tcp://127.0.0.1:*", "--for", "20s")
	r.Want("READY   gossip hub at tcp://127.0.0.1:")
	_, at, _ := strings.Cut(strings.TrimSpace(r.Stdout.String()), "gossip hub at ")
	l := clitest.Start(t, nil, "listen", "--port", "-1", "--interface", "lo", "--gossip-connect", at)
	r.Want("FOUND   ")
	l.Interrupt()
	r.Want("GONE    ")
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
}

func TestWrongUsageOfGossip(t *testing.T) {
	for _, tt := range []struct{ line, says string }{
		{"listen --gossip-connect localhost", "--gossip-connect"},
		{"listen --gossip-bind tcp://*", "--gossip-bind"},
		{"listen --gossip-bind tcp://*:x", "expected tcp://host:port, tcp://*:port"},
		{"gossip", "requires a subcommand: serve or show"},
		{"gossip sevre", `did you mean "serve"?`},
		{"gossip serve extra", "takes no arguments"},
		{"gossip serve --bind here", "--bind"},
		{"gossip serve --connect here", "--connect"},
		{"gossip serve --for -1s", "must not be negative"},
		{"gossip show", "expects ENDPOINT..."},
		{"gossip show localhost", "expected tcp://host:port"},
		{"gossip show tcp://localhost:1 --wait 0s", "--wait"},
	} {
		code, stdout, stderr := clitest.Execute(t, "", strings.Fields(tt.line)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, tt.says) || stdout != "" {
			t.Errorf("%s: exit code %d, stdout %q, stderr %q", tt.line, code, stdout, stderr)
		}
	}
}
