package letterscmd

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A mesh runs commands on a port of their own, with boxes in one directory.
type mesh struct {
	t         *testing.T
	port, dir string
}

func newMesh(t *testing.T) *mesh { return &mesh{t, clitest.Port(t), t.TempDir()} }

func (m *mesh) box(name string) string { return filepath.Join(m.dir, name+".db") }

func (m *mesh) start(command, name, box string, args ...string) *clitest.Command {
	line := append(strings.Fields(command), "--box", m.box(box))
	if line[0] != "letters" {
		line = clitest.OnLoopback(m.port, append(line, "--name", name)...)
	}
	return clitest.Start(m.t, nil, slices.Concat(line, args)...)
}

func (m *mesh) inbox(name, box string, args ...string) *clitest.Command {
	m.t.Helper()
	c := m.start("inbox", name, box, args...)
	c.Want("receives letters")
	return c
}

// want runs a command under the name of its box, checks its result, and returns its standard output.
func (m *mesh) want(code int, text, command, box string, args ...string) string {
	m.t.Helper()
	c := m.start(command, box, box, args...)
	if got := c.Exit(); got != code || !strings.Contains(c.Stdout.String()+c.Stderr.String(), text) {
		m.t.Errorf("%s %q: exit code %d, want %d and %q\n%s%s", command, args, got, code, text, c.Stdout, c.Stderr)
	}
	return c.Stdout.String()
}

// awaitListed waits until "letters ls" shows a letter that matches.
func (m *mesh) awaitListed(box string, matches func(listed) bool) (found listed) {
	m.t.Helper()
	zyretest.Wait(m.t, func() bool {
		for line := range strings.Lines(m.want(0, "", "letters ls", box, "--json")) {
			found = listed{}
			if err := json.Unmarshal([]byte(line), &found); err != nil {
				m.t.Errorf("%q: %v", line, err)
			}
			if matches(found) {
				return true
			}
		}
		return false
	}, "the letter is not listed")
	return found
}
