package clitest

import (
	"encoding/json"
	"strings"
	"testing"
)

// WantPublish runs publish, and checks its exit code and that it has printed these texts.
func WantPublish(t *testing.T, port string, args []string, code int, texts ...string) {
	t.Helper()
	p := Start(t, nil, OnLoopback(port, append([]string{"publish"}, args...)...)...)
	WantEnd(t, p, p.Exit(), code, texts...)
}

// WantEnd checks the exit code of a command, and that it has printed these texts.
func WantEnd(t *testing.T, c *Command, got, want int, texts ...string) {
	t.Helper()
	printed := c.Stdout.String() + c.Stderr.String()
	if got != want {
		t.Fatalf("exit code %d, want %d, after:\n%s", got, want, printed)
	}
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			t.Errorf("%q is missing in:\n%s", text, printed)
		}
	}
}

// StartReceiver starts "receive --json" and waits until it is ready.
func StartReceiver(t *testing.T, port, dir, name string, args ...string) *Command {
	t.Helper()
	r := Start(t, nil, OnLoopback(port, append([]string{"receive", dir, "--json", "--name", name}, args...)...)...)
	r.Want(`"type":"READY"`)
	return r
}

// TrackOnce runs track until it has made one copy, and checks its exit code.
func TrackOnce(t *testing.T, want int, args ...string) {
	t.Helper()
	if code, stdout, stderr := Execute(t, "", append([]string{"track", "--for", "1ms"}, args...)...); code != want {
		t.Fatalf("exit code %d, want %d\n%s%s", code, want, stdout, stderr)
	}
}

// ServeFileMQ publishes a directory as /photos. It returns the running command and its endpoint.
func ServeFileMQ(t *testing.T, dir string, args ...string) (*Command, string) {
	t.Helper()
	r := Start(t, nil, append([]string{"filemq", "server", "--json", "--bind", "tcp://127.0.0.1:*", "--quiet", "20ms",
		"--publish", dir + ":/photos"}, args...)...)
	r.Want(`"type":"READY"`)
	var ready struct{ Endpoint string }
	line, _, _ := strings.Cut(r.Stdout.String(), "\n")
	if err := json.Unmarshal([]byte(line), &ready); err != nil {
		t.Fatalf("%q: %v", line, err)
	}
	return r, ready.Endpoint
}
