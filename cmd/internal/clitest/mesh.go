package clitest

import (
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// StartListen starts "listen --json" and waits until it is ready. It returns its ID.
func StartListen(t *testing.T, port, name string, args ...string) (*Command, string) {
	t.Helper()
	r := Start(t, nil, OnLoopback(port, append([]string{"listen", "--json", "--name", name}, args...)...)...)
	r.Want(`"type":"READY"`)
	return r, Events(t, r.Stdout.String())[0].Peer
}

// Events parses what a command printed with --json.
func Events(t *testing.T, s string) []console.JSONEvent {
	t.Helper()
	var all []console.JSONEvent
	for line := range strings.Lines(s) {
		var ev console.JSONEvent
		if err := json.Unmarshal([]byte(line), &ev); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		all = append(all, ev)
	}
	return all
}

// Chat is a chat whose user is the test.
type Chat struct {
	*Command
	Keys *io.PipeWriter
}

// StartChat starts "chat" and waits until it has joined the mesh.
func StartChat(t *testing.T, port, name string, args ...string) *Chat {
	t.Helper()
	in, keys := io.Pipe()
	t.Cleanup(func() { _ = keys.Close() }) // ends the reader
	args = append([]string{"chat", "--name", name, "--wait", "50ms"}, args...)
	c := &Chat{Start(t, in, OnLoopback(port, args...)...), keys}
	c.Want("You are " + name)
	return c
}

// Type enters lines, followed by a newline.
func (c *Chat) Type(lines string) {
	c.t.Helper()
	if _, err := io.WriteString(c.Keys, lines+"\n"); err != nil {
		c.t.Fatalf("typing %q: %v", lines, err)
	}
}
