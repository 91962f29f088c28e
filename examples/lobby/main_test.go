//go:build long

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestLobbyOfTwo(t *testing.T) {
	long.Only(t)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	nodes := zyretest.Mesh(t, 2)
	ann, bob := newGuest(ctx, t, nodes[0]), newGuest(ctx, t, nodes[1])
	ann.sees(fmt.Sprintf("%q is here", nodes[1].Name()))
	ann.types("topic lunch at one")
	ann.sees(`"board/topic": "lunch at one"`) // a slow watcher misses a key that comes and goes
	bob.sees(`"board/topic": "lunch at one"`)
	bob.types("topic")
	ann.sees(`"board/topic" was deleted`)
	bob.leaves()
	ann.sees(fmt.Sprintf("%q has left", nodes[1].Name()))
	ann.leaves()
}

// guest is a running lobby whose input and output the test controls.
type guest struct {
	t     *testing.T
	keys  *io.PipeWriter
	lines *bufio.Scanner
	ended chan error
}

func newGuest(ctx context.Context, t *testing.T, node *zyre.Node) *guest {
	in, keys := io.Pipe()
	shown, out := io.Pipe()
	g := &guest{t: t, keys: keys, lines: bufio.NewScanner(shown), ended: make(chan error, 1)}
	go func() {
		err := enter(ctx, node, in, out)
		out.Close()
		g.ended <- errors.Join(err, node.Shutdown(ctx))
	}()
	return g
}

func (g *guest) types(line string) { fmt.Fprintln(g.keys, line) }

func (g *guest) sees(want string) {
	g.t.Helper()
	for g.lines.Scan() {
		if g.lines.Text() == want {
			return
		}
	}
	g.t.Fatalf("does not see %s", want)
}

// leaves ends the input, and reads what is still shown.
func (g *guest) leaves() {
	g.keys.Close()
	for g.lines.Scan() {
	}
	if err := <-g.ended; err != nil {
		g.t.Error(err)
	}
}
