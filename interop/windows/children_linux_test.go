//go:build long

package windows

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// A tree observes "job tree": a command and its detached, orphaned grandchild. Each keeps a
// connection to the test for as long as it lives, and never ends by itself.
type tree struct {
	m        *mesh
	listener net.Listener
	conns    []net.Conn
}

func newTree(m *mesh) *tree {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		m.Fatal(err)
	}
	context.AfterFunc(m.ctx, func() { listener.Close() })
	return &tree{m: m, listener: listener}
}

// after returns args, followed by "--" and the command line of the tree.
func (tr *tree) after(args ...string) []string {
	return slices.Concat(args, []string{"--"}, job("tree", tr.listener.Addr().String()))
}

// awaitStart waits until both processes run.
func (tr *tree) awaitStart() {
	tr.m.Helper()
	for range 2 {
		conn, err := tr.listener.Accept()
		if err != nil {
			tr.m.Fatalf("the command has not started: %v", err)
		}
		context.AfterFunc(tr.m.ctx, func() { conn.Close() })
		tr.conns = append(tr.conns, conn)
	}
}

// awaitEnd waits until both processes are gone.
func (tr *tree) awaitEnd() {
	tr.m.Helper()
	for _, conn := range tr.conns {
		if _, err := io.Copy(io.Discard, conn); errors.Is(err, net.ErrClosed) {
			tr.m.Fatal("the command or its grandchild has survived")
		}
	}
}

// holdLease starts a voter on Linux, and a holder on Windows that runs the tree.
func holdLease(m *mesh, tr *tree) (voter, holder *process) {
	voter = m.join(linux, "lease", "vote", "job")
	holder = m.start(windows, tr.after("lease", "hold", "job", "--voter", voter.ID)...)
	tr.awaitStart()
	return voter, holder
}

func TestDescendantsEndWithTheTerm(t *testing.T) {
	m := newMesh(t)
	tr := newTree(m)
	voter, _ := holdLease(m, tr)
	voter.Signal(syscall.SIGSTOP)
	tr.awaitEnd()
}

func TestDescendantsEndWithTheTermOfAFrozenHolder(t *testing.T) {
	m := newMesh(t)
	tr := newTree(m)
	_, holder := holdLease(m, tr)
	holder.Signal(syscall.SIGSTOP)
	tr.awaitEnd()
}

func TestAChildInTheBackgroundDelaysNoAnswer(t *testing.T) {
	m := newMesh(t)
	tr := newTree(m)
	m.serve(windows, "orphan", job("orphan", tr.listener.Addr().String()), "")
	m.start(linux, "call", "orphan", wait).Finish(fields{"type": "ANSWER"})
}

func TestLeasePassesOnStandardInput(t *testing.T) {
	m := newMesh(t)
	voter := m.join(linux, "lease", "vote", "job")
	hold := []string{"lease", "hold", "job", "--voter", voter.ID}
	cmd := m.command(windows, slices.Concat(hold, m.flags, []string{"--json=false", "--"}, job("upper"))...)
	cmd.Stdin = strings.NewReader("one\r\ntwo\n")
	if out := m.output(cmd, 0); out != "ONE\r\nTWO\n" {
		t.Errorf("got %q", out)
	}
}

func TestDescendantsEndWithACanceledCall(t *testing.T) {
	m := newMesh(t)
	tr := newTree(m)
	server := m.join(windows, tr.after("serve", "tree")...)
	caller := m.start(linux, "call", "tree", wait)
	tr.awaitStart()
	caller.Signal(os.Interrupt)
	tr.awaitEnd()
	server.Signal(os.Interrupt)
	server.Finish()
}

func TestDescendantsEndWithAKilledZyre(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*mesh, *tree) *process{
		"lease": func(m *mesh, tr *tree) *process {
			_, holder := holdLease(m, tr)
			return holder
		},
		"serve": func(m *mesh, tr *tree) *process {
			server := m.join(windows, tr.after("serve", "tree")...)
			m.start(linux, "call", "tree", wait)
			tr.awaitStart()
			return server
		},
		"inbox": func(m *mesh, tr *tree) *process {
			inbox := m.join(windows, tr.after("inbox", "--service=tree", "--box=bob.db")...)
			m.start(linux, "post", "@tree", "grow", "--box=ann.db", wait)
			tr.awaitStart()
			return inbox
		},
		"listen": func(m *mesh, tr *tree) *process {
			listener := m.join(windows, tr.after("listen", "--on=enter")...)
			m.join(linux, "listen")
			tr.awaitStart()
			return listener
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMesh(t)
			tr := newTree(m)
			start(m, tr).Signal(os.Kill)
			tr.awaitEnd()
		})
	}
}
