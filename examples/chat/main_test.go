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

	alice.wants("* bob joined")
	bob.wants("* alice joined")
	alice.types("hello")
	bob.wants("alice: hello")
	bob.types("hello yourself")
	alice.wants("bob: hello yourself")
	if err := bob.leaves(); err != nil {
		t.Errorf("bob leaves: %v", err)
	}
	alice.wants("* bob left")
	if err := alice.leaves(); err != nil {
		t.Errorf("alice leaves: %v", err)
	}
}

func TestWhatIsShown(t *testing.T) {
	carl, other := zyre.ID{1}, zyre.ID{2}
	frames := func(text string) [][]byte { return [][]byte{[]byte(text)} }
	members := map[zyre.ID]bool{}
	for _, c := range []struct {
		ev   zyre.Event
		want string
	}{
		{zyre.Event{Kind: zyre.Join, Peer: carl, Group: group}, "* carl joined\n"},
		{zyre.Event{Kind: zyre.Join, Peer: other, Group: "OTHER"}, ""},
		{zyre.Event{Kind: zyre.Exit, Peer: other}, ""},
		{zyre.Event{Kind: zyre.Shout, Group: group, Frames: frames("said \"hi\"\t👩\u200d💻\n")}, "carl: said \"hi\"\t👩\u200d💻\n"},
		{zyre.Event{Kind: zyre.Whisper, Frames: frames("\x1b[2J\n\u009b\x9b\u202e.")}, "carl whispers: �[2J\n\t���.\n"},
		{zyre.Event{Kind: zyre.Shout, Group: group, Frames: frames("a\r\nann: b\u2028c\u2029d\re")}, "carl: a\n\tann: b\n\tc\n\td�e\n"},
		{zyre.Event{Kind: zyre.Shout, Group: group, Frames: frames("\u200fשלום\u200e!\u061c")}, "carl: \u200fשלום\u200e!\u061c\n"},
		{zyre.Event{Kind: zyre.Leave, Peer: carl, Group: "OTHER"}, ""},
		{zyre.Event{Kind: zyre.Leave, Peer: carl, Group: group}, "* carl left\n"},
		{zyre.Event{Kind: zyre.Exit, Peer: carl}, ""},
	} {
		var out strings.Builder
		c.ev.Name = "carl"
		show(&out, c.ev, members)
		if out.String() != c.want {
			t.Errorf("%v: got %q, want %q", c.ev.Kind, out.String(), c.want)
		}
	}
}

func TestAPipedLineArrives(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		started := make(chan *zyre.Node, 1)
		start := func(name string) *zyre.Node {
			lan.Host(name, func(ctx context.Context, _ string) error {
				node, err := zyre.Start(ctx, zyre.Config{Name: name, Groups: []string{group}})
				started <- node
				<-ctx.Done()
				return err
			})
			return <-started
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		alice := newUser(ctx, t, start("alice"))
		defer alice.leaves()
		if err := chat(ctx, start("bob"), strings.NewReader("hi\n"), io.Discard); err != nil {
			t.Fatal(err)
		}
		alice.wants("bob: hi")
	})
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
