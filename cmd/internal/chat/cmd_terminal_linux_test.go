package chat

import (
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// seen is a command that runs on a pseudo-terminal.
type seen struct {
	t             *testing.T
	user, tty     *os.File
	before        *term.State
	shown, stderr *clitest.Output
	code          chan int
}

// onTerminal starts a command on a pseudo-terminal with this number of columns.
func onTerminal(t *testing.T, columns uint16, args ...string) *seen {
	t.Helper()
	t.Setenv("TERM", "xterm")
	s := &seen{t: t, shown: clitest.NewOutput(), stderr: clitest.NewOutput(), code: make(chan int, 1)}
	s.user, s.tty = clitest.OpenPTY(t)
	check.NoError(t, unix.IoctlSetWinsize(int(s.user.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 20, Col: columns}))
	var err error
	if s.before, err = term.GetState(int(s.tty.Fd())); err != nil {
		t.Fatal(err)
	}
	go func() { _, _ = io.Copy(s.shown, s.user) }() // ends when user is closed
	ctx := clitest.Context(t)
	go func() { s.code <- clitest.Run(ctx, args, s.tty, s.tty, s.stderr) }()
	return s
}

func (s *seen) want(text string) {
	s.t.Helper()
	if !s.shown.Await(text) {
		s.t.Fatalf("%q did not appear; shown: %q, stderr: %q", text, s.shown, s.stderr)
	}
}

// interrupt presses Ctrl-C. The command must succeed and restore the terminal.
func (s *seen) interrupt() {
	s.t.Helper()
	keys(s.t, s.user, "\x03")
	if got := <-s.code; got != cli.ExitOK {
		s.t.Errorf("Ctrl-C: exit code %d, stderr %q", got, s.stderr)
	}
	after, err := term.GetState(int(s.tty.Fd()))
	if err != nil || *after != *s.before {
		s.t.Errorf("the terminal was not restored: %v, %v", after, err)
	}
	if text := s.stderr.String(); text != "" {
		s.t.Errorf("stderr has %q", text)
	}
}

func TestChatOnATerminal(t *testing.T) {
	t.Setenv("NO_COLOR", "")
	port := clitest.Port(t)
	alice := onTerminal(t, 60, clitest.OnLoopback(port, "chat", "--lines", "--name", "alice")...)
	want, user := alice.want, alice.user
	want("\x1b[1mCHAT\x1b[0m> ")

	bob := clitest.StartChat(t, port, "bob")
	want("\x1b[36mbob\x1b[0m is here, in CHAT\r\n")
	bob.Want("alice is here")
	keys(t, user, "half a li")
	want("half a li")
	bob.Type("interrupting you")
	want("\x1b[36mbob\x1b[0m: interrupting you\r\n")
	keys(t, user, "ne\r")
	bob.Want("alice: half a line\n")
	keys(t, user, "/w b\tpsst\r")
	bob.Want("alice whispers: psst\n")
	keys(t, user, pasted("/one\rtwo")+"\r")
	bob.Want("alice: /one\n        two\n")
	if strings.Contains(alice.shown.String(), "\a") {
		t.Error("the bell rang without a mention")
	}
	bob.Type("lunch, @Alice?")
	want("\a")

	alice.interrupt()
	bob.Want("alice said goodbye")
}

func keys(t *testing.T, user io.Writer, s string) {
	t.Helper()
	if _, err := io.Copy(user, strings.NewReader(s)); err != nil {
		t.Fatal(err)
	}
}

// pasted returns what a terminal sends when the user pastes text.
func pasted(text string) string { return "\x1b[200~" + text + "\x1b[201~" }

func TestIdentityPersistsAcrossRestarts(t *testing.T) {
	t.Setenv("NO_COLOR", "1")
	t.Setenv("USER", `OFFICE\ann`)
	t.Setenv(clitest.DefaultChatState, t.TempDir())
	args := clitest.OnLoopback(clitest.Port(t), "chat", "--lines")
	first := onTerminal(t, 100, args...)
	first.want("People who join later can read the history")
	_, id, _ := strings.Cut(first.shown.String(), "You are ann ")
	keys(t, first.user, "/nick Ann Lee\rnote to self\r")
	first.want("Nobody else is in CHAT now.")

	second := onTerminal(t, 100, args...)
	second.want("This one has a new ID and stores nothing")
	second.interrupt()
	first.interrupt()

	again := onTerminal(t, 100, args...)
	again.want("You are Ann Lee " + id[:6])
	again.want("Ann Lee: note to self")
	again.interrupt()
}

// On a terminal that prints escape codes as text, a chat writes none.
func TestChatOnADumbTerminal(t *testing.T) {
	_, tty := clitest.OpenPTY(t)
	t.Setenv("TERM", "dumb")
	s, err := ui.OpenScreen(tty, tty, io.Discard, true)
	check.NoError(t, err)
	defer s.Close()
	if !ui.IsPiped(s) || console.IsTerminal(tty) || s.Palette().On {
		t.Errorf("%T, escape codes %t", s, console.IsTerminal(tty))
	}
}
