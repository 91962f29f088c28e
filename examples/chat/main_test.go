//go:build long

package main

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestChatOfTwo(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	first := zyretest.Start(t, zyre.Config{Name: "alice", Groups: []string{group}})
	second := zyretest.Start(t, zyre.Config{Name: "bob", Groups: []string{group}}, first)
	alice, bob := newUser(ctx, t, first), newUser(ctx, t, second)

	alice.wants(`* "bob" joined "CHAT"`)
	bob.wants(`* "alice" joined "CHAT"`)
	alice.types("hello")
	bob.wants(`"alice": "hello"`)
	bob.types("hello yourself")
	alice.wants(`"bob": "hello yourself"`)
	if err := bob.leaves(); err != nil {
		t.Errorf("bob leaves: %v", err)
	}
	alice.wants(`* "bob" left: ` + zyre.ReasonGoodbye)
	if err := alice.leaves(); err != nil {
		t.Errorf("alice leaves: %v", err)
	}
}

func TestOnlyALineOverTheLimitIsAnError(t *testing.T) {
	for size, want := range map[int]error{maxLine - 1: nil, maxLine + 1: bufio.ErrTooLong} {
		in := strings.NewReader(strings.Repeat("x", size) + "\n")
		if err := chat(t.Context(), zyretest.Start(t, zyre.Config{}), in, io.Discard); !errors.Is(err, want) {
			t.Errorf("a line of %d bytes: got %v, want %v", size, err, want)
		}
	}
}

// user is a running chat whose input and output the test controls.
type user struct {
	t     *testing.T
	name  string
	keys  *io.PipeWriter
	lines chan string
	ended chan error
}

func newUser(ctx context.Context, t *testing.T, node *zyre.Node) *user {
	in, keys := io.Pipe()
	shown, out := io.Pipe()
	u := &user{t: t, name: node.Name(), keys: keys, lines: make(chan string, 1000), ended: make(chan error, 1)}
	go func() {
		defer close(u.lines)
		for s := bufio.NewScanner(shown); s.Scan(); {
			u.lines <- s.Text()
		}
	}()
	go func() {
		u.ended <- chat(ctx, node, in, out)
		_ = out.Close()
	}()
	return u
}

// wants waits until line is shown.
func (u *user) wants(line string) {
	u.t.Helper()
	for got := range u.lines {
		if got == line {
			return
		}
	}
	u.t.Fatalf("%s was not shown %s", u.name, line)
}

func (u *user) types(line string) {
	u.t.Helper()
	if _, err := io.WriteString(u.keys, line+"\n"); err != nil {
		u.t.Fatal(err)
	}
}

func (u *user) leaves() error {
	_ = u.keys.Close()
	return <-u.ended
}
